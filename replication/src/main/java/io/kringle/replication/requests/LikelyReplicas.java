package io.kringle.replication.requests;

import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.placement.Zones;
import java.util.List;

/** Guesses which nodes replicate an id, for a node that stores no replica of it. */
final class LikelyReplicas {
  private static final int HINTS = 6;

  private LikelyReplicas() {}

  /**
   * With mixed zones, any leaf may have a replica, and most likely the nearest of its zone. For an
   * id beyond the leaves there is no hint, because following hints would cross the ring node by
   * node. The caller routes its lookup instead.
   */
  static List<Peer> of(RingView ring, Id id) {
    LeafSet leaves = ring.leafSet();
    if (!leaves.isWholeRing() && !leaves.covers(id)) {
      return List.of();
    }
    List<Peer> near = leaves.closest(id, Integer.MAX_VALUE);
    int count = Zones.areMixed(near, ring::zoneOf) ? near.size() : HINTS;
    return Zones.spread(near, count, ring::zoneOf);
  }
}
