package io.kringle.ring;

import io.kringle.common.access.Grant;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Tells a protocol which peers its node is connected to, and takes addresses of peers to try. The
 * default methods describe a network without connections, in which every message is secure.
 */
public interface Links {
  /** The links of a simulated node. */
  Links NONE = new Links() {};

  /**
   * A message that is never relayed, because its receiver relies on the sender's identity or on the
   * connection itself. {@link World#send} opens a connection for it, even at the connection limit.
   */
  interface DirectMessage extends Message {}

  /**
   * A message that travels only on an encrypted connection on which the other side has proved its
   * id. {@link World#send} opens one if necessary, and the receiver drops a message that arrives on
   * any other. Such messages keep their order among themselves only.
   */
  interface SecureMessage extends DirectMessage {}

  /**
   * An open connection.
   *
   * @param addresses where the peer probably accepts connections; empty if unknown
   * @param roundTrip empty until it has been measured
   */
  record Link(Peer peer, PathKind path, List<Endpoint> addresses, Optional<Duration> roundTrip) {}

  /** Returns the open connection to a node. */
  default Optional<Link> to(Id peer) {
    return Optional.empty();
  }

  /**
   * Returns the permissions of a peer on its open connection. A member, the holder of a member's
   * certificate, and any node of a ring without authentication have {@link Grant#OPEN}. A client
   * without a connection has {@link Grant#NOTHING}.
   */
  default Grant grant(Peer peer) {
    return Grant.OPEN;
  }

  /**
   * Returns a number that differs between two calls if this node may have used more than one access
   * token from the first call to the second.
   */
  default long tokenVersion() {
    return 0;
  }

  /** Whether a connection to a node is open or being opened. */
  default boolean isConnected(Id peer) {
    return true;
  }

  /** Whether the {@link ConnectionPolicy} allows an optional connection to a member now. */
  default boolean mayConnect(Id member) {
    return true;
  }

  /**
   * Begins an optional connection, for the messages that follow in this step. If the member
   * declines it, they are returned to {@link Inbound#declined}.
   */
  default void connect(Peer member) {}

  /** Returns the nearest usable member with an open connection on each side of a key. */
  default List<Peer> around(Id key, Predicate<Peer> usable) {
    return List.of();
  }

  /**
   * Names the peers whose connections matter most to the {@link ConnectionPolicy}. The suppliers
   * are called between steps.
   *
   * @param pinned the peers that membership and replication depend on
   * @param table the entries of the routing table
   */
  default void prefer(Supplier<Collection<Peer>> pinned, Supplier<Collection<Peer>> table) {}

  /** Returns all open connections. */
  default List<Link> all() {
    return List.of();
  }

  /**
   * Returns whether a node's messages wait behind a large one that has partly arrived, or for a
   * replaced connection to drain. On a slow link, the node then seems silent for a long time.
   */
  default boolean isHeldUp(Id peer) {
    return false;
  }

  /**
   * Returns the address that a client dials for a member, if the member's advertised address has
   * not worked. For a member that it has not reached yet, the client expects the same as for the
   * last.
   */
  default Optional<Endpoint> entryAddress(Id member) {
    return Optional.empty();
  }

  /**
   * Returns the member that has accepted a client's open connection to a member: the one in the
   * middle of a tunnel, or else that member itself. Empty without a connection.
   */
  default Optional<Id> entryMember(Id member) {
    return Optional.empty();
  }

  /**
   * Offers addresses of a node that advertises none. They are dialled whenever a message needs a
   * connection to it. A wrong address is harmless, because the handshake verifies the id.
   */
  default void hint(Id peer, List<Endpoint> addresses) {}

  /** Returns the addresses at which this node listens, for others to use as hints. */
  default List<Endpoint> ownAddresses() {
    return List.of();
  }

  /**
   * Returns why {@link SecureMessage}s for a peer are being dropped: it, or this node, cannot prove
   * its id. The peer's part is known only after an attempt to send one.
   */
  default Optional<String> insecureReason(Id peer) {
    return Optional.empty();
  }
}
