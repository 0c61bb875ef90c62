package io.kringle.calls.runtime;

import io.kringle.common.BoundedMap;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;

/**
 * Caches the random id that each peer draws at startup, so that a service request is not accepted
 * again after the peer restarts. This boot id lets only one run of a peer admit a request. Routing
 * may deliver copies of a request to two owners of its key, or to one owner before and after a
 * restart. A request therefore names the boot id that may admit it, and a rejection under that id
 * proves that no node handles the request. Any other run replies with its own boot id.
 */
final class BootIds {
  /** Matches every node. */
  static final long ANY = 0;

  /** Matches no node: the caller has yet to learn the boot id. */
  static final long UNKNOWN = 2;

  /** An evicted entry costs one more round trip. */
  private static final int MAX_SIZE = 1_000;

  private final BoundedMap<Id, Long> bootIds = new BoundedMap<>(MAX_SIZE);

  /** Returns a new boot id. It is odd, so it differs from both constants. */
  static long draw(ProtocolStack stack) {
    return stack.drawId().high() | 1;
  }

  long of(Peer node) {
    return bootIds.find(node.id()).orElse(UNKNOWN);
  }

  void learn(CallMessage.Misdirected answer) {
    bootIds.putNewest(answer.reached().id(), answer.bootId());
  }
}
