package io.kringle.replication.watches;

import io.kringle.replication.WatchPosition;
import io.kringle.replication.watches.HintMessage.Gap;
import io.kringle.replication.watches.WatchMessage.WatchRequest;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * Divides the ids of one watch into the ranges that it polls separately. In a large ring, a
 * {@linkplain WatchRange#isBlank blank} range spans many arcs: one that needs a poll is cut out of
 * it, and returns if the poll brings nothing.
 *
 * <p>Invariants: the ranges cover the watched ids exactly once, and none continues past id 0; only
 * blank ranges lose their index.
 */
final class WatchRanges {
  /** Each cell of this depth keeps a range, so that polling all arcs begins in several places. */
  private static final int KEPT_DEPTH = 2;

  private final TreeMap<Id, WatchRange> ranges = new TreeMap<>();

  /** The ranges that have not caught up yet. */
  private final Set<WatchRange> unconfirmed = new LinkedHashSet<>();

  /** The index sent in the poll of a range that has none yet. The leader then uses the time. */
  private final long noIndex;

  WatchRanges(List<Arc> parts, boolean fromNow) {
    noIndex = fromNow ? WatchRequest.FROM_NOW : WatchRequest.LOG_START;
    long index = fromNow ? WatchRequest.FROM_NOW : 0;
    parts.forEach(part -> track(new WatchRange(part.from(), part.to(), index)));
  }

  /** Continues from a position, whose last range ends at {@code end}. */
  WatchRanges(WatchPosition position, Id end) {
    noIndex = WatchRequest.LOG_START;
    NavigableMap<Id, Long> indexes = position.indexes();
    indexes.forEach((from, index) ->
        track(
            new WatchRange(from, Objects.requireNonNullElse(indexes.higherKey(from), end), index)));
  }

  /** The first state has no deletions, so a watch cannot be resumed within it. */
  static WatchPosition position(NavigableMap<Id, Long> reached) {
    NavigableMap<Id, Long> indexes = new TreeMap<>();
    long previous = 0;
    for (Map.Entry<Id, Long> range : reached.entrySet()) {
      if (range.getValue() != previous) {
        indexes.put(range.getKey(), range.getValue());
      }
      previous = range.getValue();
      if (previous <= 0 || indexes.size() > WatchPosition.MAX_RANGES) {
        return WatchPosition.START;
      }
    }
    return new WatchPosition(indexes);
  }

  /** Returns the log index that each range has reached, by its first id. */
  NavigableMap<Id, Long> indexes() {
    NavigableMap<Id, Long> indexes = new TreeMap<>();
    ranges.forEach((from, range) -> indexes.put(from, range.index()));
    return indexes;
  }

  /** Adds a range, or notes whether it has caught up. */
  void track(WatchRange range) {
    ranges.put(range.from(), range);
    if (range.isConfirmed()) {
      unconfirmed.remove(range);
    } else {
      unconfirmed.add(range);
    }
  }

  Collection<WatchRange> all() {
    return ranges.values();
  }

  /** Returns the ranges that have not caught up yet, oldest first. */
  Collection<WatchRange> unconfirmed() {
    return unconfirmed;
  }

  Optional<WatchRange> at(Id id) {
    return Optional.ofNullable(ranges.floorEntry(id))
        .map(Map.Entry::getValue)
        .filter(range -> range.arc().contains(id));
  }

  Set<WatchRange> overlapping(Arc arc) {
    Set<WatchRange> found = new LinkedHashSet<>();
    at(arc.from()).ifPresent(found::add);
    if (arc.from().compareTo(arc.to()) < 0) {
      found.addAll(ranges.subMap(arc.from(), arc.to()).values());
    } else {
      found.addAll(ranges.tailMap(arc.from()).values());
      found.addAll(ranges.headMap(arc.to()).values());
    }
    return found;
  }

  /** Cuts blank ranges at the ends of an arc, so that it can be polled, or go stale, alone. */
  void isolate(Arc arc) {
    for (Id border : List.of(arc.from(), arc.to())) {
      at(border)
          .filter(range -> range.isBlank() && range.arc().canSplit(border))
          .ifPresent(range -> track(range.cut(border)));
    }
  }

  /** Isolates the arcs for which a report cannot confirm the ranges. */
  void isolateUnproven(TimedReport report) {
    report.report().silent().forEach(this::isolate);
    for (Gap gap : report.report().gaps()) {
      if (overlapping(gap.arc()).stream().anyMatch(range -> range.isBehind(report.since(gap)))) {
        isolate(gap.arc());
      }
    }
  }

  /**
   * Confirms the ranges that were never polled, except on some arcs, because they are owed nothing
   * from before a moment. The moment is given on both of the node's clocks.
   */
  void skipAllBut(List<Arc> arcs, long now, long clock) {
    arcs.forEach(this::isolate);
    Set<WatchRange> skipped = new LinkedHashSet<>(unconfirmed);
    arcs.forEach(arc -> skipped.removeAll(overlapping(arc)));
    skipped.removeIf(range -> !range.isBlank());
    for (WatchRange range : skipped) {
      range.skipTo(clock, noIndex);
      range.freshAsOf(OptionalLong.of(now));
      track(range);
    }
  }

  /** Joins blank neighbours among the ranges that one report has confirmed without a hint. */
  void coalesce(Set<WatchRange> quiet) {
    List<WatchRange> ordered = new ArrayList<>(ranges.values());
    for (int i = ordered.size() - 1; i > 0; i--) {
      WatchRange left = ordered.get(i - 1);
      WatchRange right = ordered.get(i);
      if (quiet.contains(left)
          && quiet.contains(right)
          && left.isBlank()
          && right.isBlank()
          && Cell.of(left.from(), KEPT_DEPTH).equals(Cell.of(right.from(), KEPT_DEPTH))) {
        left.absorb(right, noIndex);
        ranges.remove(right.from());
      }
    }
  }
}
