package io.kringle.node;

import io.kringle.ArcChange;
import io.kringle.IdRange;
import io.kringle.ring.Arc;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Queues the changes of the key range that a node owns, for a slow listener. The pending changes
 * are merged into at most one loss and one gain. An empty arc means that the node is not in the
 * ring.
 *
 * <p>Invariant: {@code kept} holds the ids that the node has owned without interruption since
 * {@code reported}. It is a single range, because every arc of a node contains the node's id and is
 * either the circle or reaches less than halfway around it in each direction.
 */
final class ArcBacklog implements ChangeListeners.Backlog<Optional<Arc>, ArcChange> {

  private Optional<Arc> reported = Optional.empty();
  private Optional<Arc> kept = Optional.empty();
  private Optional<Arc> latest = Optional.empty();

  @Override
  public void add(Optional<Arc> arc) {
    latest = arc;
    kept = kept.flatMap(before -> arc.map(now -> intersection(before, now)));
  }

  @Override
  public Optional<ArcChange> poll() {
    Optional<Arc> before = reported;
    if (!kept.equals(before)) {
      reported = kept;
      return Optional.of(
          new ArcChange(kept.map(ArcBacklog::range), List.of(), difference(before, kept)));
    }
    if (!latest.equals(before)) {
      reported = latest;
      kept = latest;
      return Optional.of(
          new ArcChange(latest.map(ArcBacklog::range), difference(latest, before), List.of()));
    }
    return Optional.empty();
  }

  static IdRange range(Arc arc) {
    return new IdRange(arc.from().toString(), arc.to().toString());
  }

  private static Arc intersection(Arc a, Arc b) {
    if (a.isCircle() || b.isCircle()) {
      return a.isCircle() ? b : a;
    }
    return new Arc(
        a.contains(b.from()) ? b.from() : a.from(), a.contains(b.to()) ? b.to() : a.to());
  }

  /** Returns the ids of an arc that are outside a smaller arc within it. */
  private static List<IdRange> difference(Optional<Arc> larger, Optional<Arc> smaller) {
    Arc outer = larger.orElseThrow();
    if (smaller.isEmpty()) {
      return List.of(range(outer));
    }
    Arc inner = smaller.get();
    if (outer.isCircle()) {
      return List.of(range(new Arc(inner.to(), inner.from())));
    }
    List<IdRange> sides = new ArrayList<>();
    if (!outer.from().equals(inner.from())) {
      sides.add(range(new Arc(outer.from(), inner.from())));
    }
    if (!outer.to().equals(inner.to())) {
      sides.add(range(new Arc(inner.to(), outer.to())));
    }
    return List.copyOf(sides);
  }
}
