package io.kringle.sim;

import io.kringle.ring.Arc;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.membership.RingConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Checks that all nodes of a simulation agree on who is in the ring. Each leaf set must match the
 * sorted list of all nodes, and the arcs must cover the circle without gap or overlap.
 */
public final class RingAgreement {
  private static final int PER_SIDE = RingConfig.DEFAULT.leafSetSize() / 2;

  private RingAgreement() {}

  /** Describes the first incorrect view, or returns empty if all nodes agree. */
  public static Optional<String> disagreement(Collection<? extends RingView> views) {
    List<RingView> sorted = new ArrayList<>(views);
    sorted.sort(Comparator.comparing(view -> view.self().id()));
    for (int i = 0; i < sorted.size(); i++) {
      Optional<String> violation = checkLeaves(sorted, i);
      if (violation.isEmpty()) {
        violation = checkArc(sorted, i);
      }
      if (violation.isPresent()) {
        return violation;
      }
    }
    return Optional.empty();
  }

  private static Optional<String> checkLeaves(List<RingView> sorted, int at) {
    RingView view = sorted.get(at);
    List<Peer> clockwise = walk(sorted, at, 1);
    List<Peer> counterClockwise = walk(sorted, at, -1);
    boolean right =
        view.leafSet().clockwise().equals(clockwise)
            && view.leafSet().counterClockwise().equals(counterClockwise);
    return right
        ? Optional.empty()
        : Optional.of(
            "%s has the ring neighbours %s instead of %s and %s"
                .formatted(view.self(), view.leafSet(), counterClockwise, clockwise));
  }

  private static Optional<String> checkArc(List<RingView> sorted, int at) {
    RingView view = sorted.get(at);
    RingView next = sorted.get((at + 1) % sorted.size());
    Arc arc = view.leafSet().arc();
    Arc following = next.leafSet().arc();
    return arc.to().equals(following.from())
        ? Optional.empty()
        : Optional.of(
            "the key ranges of the neighbours %s and %s do not meet: one ends at %s and the other begins at %s"
                .formatted(view.self(), next.self(), arc.to(), following.from()));
  }

  /** Returns the neighbours in one direction, nearest first. */
  private static List<Peer> walk(List<RingView> sorted, int at, int direction) {
    List<Peer> peers = new ArrayList<>();
    for (int step = 1; step <= Math.min(PER_SIDE, sorted.size() - 1); step++) {
      peers.add(sorted.get(Math.floorMod(at + direction * step, sorted.size())).self());
    }
    return peers;
  }
}
