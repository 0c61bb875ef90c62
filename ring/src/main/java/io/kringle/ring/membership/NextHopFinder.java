package io.kringle.ring.membership;

import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds the next node on the way to an id, among the ring neighbours or by a routing table. */
@FunctionalInterface
public interface NextHopFinder {

  /** Returns a usable peer that is closer to the target than this node, if there is one. */
  Optional<Peer> towards(Id target, Predicate<Peer> usable);
}
