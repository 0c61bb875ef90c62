package io.kringle.replication.internal.group;

import io.kringle.replication.messages.stored.Configuration;
import io.kringle.ring.RingView;
import io.kringle.ring.placement.Zones;
import java.util.Collections;
import java.util.List;

/** Finds the zones whose loss would leave an arc without a majority. It only observes. */
final class ZoneRisk {
  private ZoneRisk() {}

  /**
   * Returns the zones that an arc depends on, if this node leads it. It omits what an operator has
   * chosen or cannot change: a ring in a single zone, a group too small to lose any one node, and a
   * group whose members are changing.
   */
  static List<String> of(RaftGroup group) {
    RingView ring = group.replica.node.ring;
    Configuration now = group.replica.configuration();
    if (!group.replica.isLeader()
        || now.members().size() > group.replica.node.config.replicas()
        || Zones.countNear(ring) == 1) {
      return List.of();
    }
    List<String> zones = now.voters().stream().map(ring::zoneOf).toList();
    int tolerated = Math.max(1, zones.size() - now.majority());
    return zones.stream()
        .distinct()
        .filter(zone -> Collections.frequency(zones, zone) > tolerated)
        .toList();
  }
}
