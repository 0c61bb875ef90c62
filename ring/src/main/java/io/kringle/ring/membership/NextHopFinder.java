package io.kringle.ring.membership;

import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the next hop towards an id. The ring knows only its leaves; routing knows shorter paths.
 */
@FunctionalInterface
public interface NextHopFinder {

  /** Returns a usable peer that is closer to the target than this node, if there is one. */
  Optional<Peer> towards(Id target, Predicate<Peer> usable);
}
