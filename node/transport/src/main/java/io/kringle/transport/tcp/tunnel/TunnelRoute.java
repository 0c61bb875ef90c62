package io.kringle.transport.tcp.tunnel;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;

/**
 * Tells whether a client reaches a node directly, or through which other address.
 *
 * @param address the address that the client has dialled
 * @param entry the member that has accepted the connection there
 */
public record TunnelRoute(Peer member, Endpoint address, Id entry) {

  /** Whether another member passes the bytes on. */
  public boolean isTunnelled() {
    return !entry.equals(member.id());
  }

  /** Whether the member itself has accepted the connection, at its advertised address. */
  public boolean isDirect() {
    return !isTunnelled() && address.equals(member.endpoint());
  }
}
