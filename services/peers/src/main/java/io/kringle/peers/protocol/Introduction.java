package io.kringle.peers.protocol;

import io.kringle.common.Ranges;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Links;
import java.util.List;

/**
 * Tells a peer at which addresses the sender listens. Sending it also opens a connection.
 *
 * @param reply whether this responds to the peer's introduction, and so needs no response
 */
public record Introduction(List<Endpoint> addresses, boolean reply) implements Links.SecureMessage {
  static final int MAX_ADDRESSES = 8;

  /** Validates and copies the addresses. */
  public Introduction {
    addresses = Ranges.atMost("addresses", MAX_ADDRESSES, addresses);
  }
}
