package io.kringle;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Describes a node that this node is connected to or remembers.
 *
 * @param id the node's id
 * @param path how messages reach the node
 * @param roundTrip the latest round-trip time; empty if none was measured
 * @param remembered whether this node keeps the node's addresses across restarts
 * @param addresses the node's last known addresses, as {@code host:port}
 */
public record PeerInfo(
    String id,
    PeerInfo.Path path,
    Optional<Duration> roundTrip,
    boolean remembered,
    List<String> addresses) {

  /** Copies the list. */
  public PeerInfo {
    addresses = List.copyOf(addresses);
  }

  /** The kind of connection between two nodes. */
  public enum Path {
    /** One node dialled an address of the other. */
    DIRECT,
    /** Both nodes dialled at once, which opened a direct connection through their NATs. */
    PUNCHED,
    /** A member of the ring forwards the encrypted traffic. */
    RELAYED,
    /** The nodes are not connected. */
    NONE
  }
}
