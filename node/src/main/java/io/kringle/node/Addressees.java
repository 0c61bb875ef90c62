package io.kringle.node;

import io.kringle.ring.Id;
import io.kringle.ring.Peer;

/**
 * Names the one life of one node that may admit a request to a service with needs. Routing may
 * bring copies of a request to two owners of its key, one after the other. Only the addressee
 * admits its copy, so a refusal by the addressee proves that no node handles the request.
 */
final class Addressees {
  /** Whichever node gets the request: its caller is of a release that names none. */
  static final long ANY = 0;

  /** No node: the caller does not know the owner of a far key yet. */
  static final long UNKNOWN = 2;

  private Addressees() {}

  /** An odd number, and so neither of the above. */
  static long of(Peer node) {
    Id id = node.id();
    return mix(mix(mix(mix(id.high()) + id.middle()) + id.low()) + node.incarnation()) | 1;
  }

  static boolean includes(long addressee, Peer node) {
    return addressee == ANY || addressee == of(node);
  }

  /** One round of SplitMix64. */
  private static long mix(long word) {
    return (word ^ word >>> 30) * 0xBF58476D1CE4E5B9L;
  }
}
