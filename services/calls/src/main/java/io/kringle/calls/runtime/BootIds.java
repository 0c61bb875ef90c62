package io.kringle.calls.runtime;

import io.kringle.node.spi.ProtocolStack;
import io.kringle.ring.BoundedMap;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;

/**
 * The lives of nodes that a caller knows. Routing may bring copies of a request to two owners of
 * its key, or to one before and after its restart. So a request to a service with needs names the
 * one life that may admit it, and a refusal by that life proves that no node handles the request.
 * Any other life answers with its own name.
 */
final class BootIds {
  /** Whichever node gets the request: its caller is of a release that names none. */
  static final long ANY = 0;

  /** No node: the caller has yet to learn the name. */
  static final long UNKNOWN = 2;

  /** A node that is forgotten costs one more round trip. */
  private static final int MAX_SIZE = 1_000;

  private final BoundedMap<Id, Long> lives = new BoundedMap<>(MAX_SIZE);

  /** A name for the present life of this node: an odd number, and so neither of the above. */
  static long draw(ProtocolStack stack) {
    return stack.drawId().high() | 1;
  }

  long of(Peer node) {
    return lives.find(node.id()).orElse(UNKNOWN);
  }

  void learn(CallMessage.Misdirected answer) {
    lives.putNewest(answer.reached().id(), answer.life());
  }
}
