package io.kringle.testing;

import io.kringle.ring.LeafSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** Compares each simulated node's view of the ring with the nodes that are really in it. */
final class ExpectedRing {
  private ExpectedRing() {}

  /** Returns whether each running member is in the ring, and knows both of its neighbours. */
  static <S> boolean isWhole(Collection<SimulatedMember<S>> members) {
    List<SimulatedMember<S>> circle =
        members.stream()
            .filter(member -> member.isUp() && !member.isClient())
            .sorted(Comparator.comparing(SimulatedMember::id))
            .toList();
    for (int i = 0; i < circle.size(); i++) {
      SimulatedMember<S> before = circle.get(Math.floorMod(i - 1, circle.size()));
      SimulatedMember<S> after = circle.get((i + 1) % circle.size());
      LeafSet leaves = circle.get(i).ring().leafSet();
      boolean knows =
          leaves.predecessor().equals(before.ring().self())
              && leaves.successor().equals(after.ring().self());
      if (!knows || !circle.get(i).isActive()) {
        return false;
      }
    }
    return true;
  }
}
