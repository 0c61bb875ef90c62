package io.kringle.tasks.protocol.partition;

import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Remembers where a queue partition stores tasks that can expire: ranges of item keys, each with a
 * lower bound on its deadlines (a zone map). Its size does not depend on the number of tasks. When
 * it is full, ranges are merged, which costs reads but loses no deadline.
 *
 * <p>Invariant: the ranges are disjoint, and there are at most {@value #MAX_RANGES}.
 */
final class DeadlineIndex {
  static final int MAX_RANGES = 1_024;

  /** The assumed heap of a range with its keys. */
  private static final int RANGE_BYTES = 224;

  /** Neighbouring keys that agree in this many characters belong to one tenant queue or lane. */
  private static final int GROUP_LENGTH = 10;

  private final NavigableMap<String, Range> ranges = new TreeMap<>();

  /**
   * The keys from {@code first} to {@code last}, both inclusive.
   *
   * @param grows whether later tasks may extend it. A range that a scan has made stays as small as
   *     it is, or each of its deadlines would cost a scan of all that came later
   */
  record Range(String first, String last, long deadline, boolean grows) {
    private Range with(Range other) {
      return new Range(
          first.compareTo(other.first) <= 0 ? first : other.first,
          last.compareTo(other.last) >= 0 ? last : other.last,
          Math.min(deadline, other.deadline),
          grows && other.grows);
    }
  }

  /** Adds the deadline of the task at a key. */
  void add(String key, long deadline) {
    Map.Entry<String, Range> floor = ranges.floorEntry(key);
    boolean extendsFloor =
        floor != null
            && floor.getValue().grows
            && floor.getValue().last.regionMatches(0, key, 0, GROUP_LENGTH);
    add(new Range(extendsFloor ? floor.getKey() : key, key, deadline, true));
  }

  /** Adds a lower bound on the deadlines of some keys, both inclusive. */
  void add(String first, String last, long deadline) {
    add(new Range(first, last, deadline, false));
  }

  private void add(Range added) {
    Range merged = added;
    Map.Entry<String, Range> overlap = ranges.floorEntry(added.last);
    while (overlap != null && overlap.getValue().last.compareTo(added.first) >= 0) {
      merged = merged.with(overlap.getValue());
      ranges.remove(overlap.getKey());
      overlap = ranges.floorEntry(added.last);
    }
    ranges.put(merged.first, merged);
    if (ranges.size() > MAX_RANGES) {
      mergeLatest();
    }
  }

  /** Merges the two neighbours that are due last, so that the next scans stay short. */
  private void mergeLatest() {
    Range latest = null;
    Range previous = null;
    for (Range range : ranges.values()) {
      if (previous != null
          && (latest == null || Math.min(previous.deadline, range.deadline) >= latest.deadline)) {
        latest = previous.with(range);
      }
      previous = range;
    }
    if (latest != null) {
      add(latest);
    }
  }

  /** Returns the range that is due first. */
  Optional<Range> next() {
    return ranges.values().stream().min(Comparator.comparingLong(Range::deadline));
  }

  /**
   * Forgets the keys that a scan has read, from the start of a range up to {@code end}, exclusive.
   * The rest of a range that was due waits behind the others that are due by {@code now}.
   */
  void scanned(Range start, String end, long now) {
    NavigableMap<String, Range> read = ranges.subMap(start.first, true, end, false);
    Optional<Range> cut = Optional.ofNullable(read.lastEntry()).map(Map.Entry::getValue);
    read.clear();
    cut.filter(range -> range.last.compareTo(end) >= 0)
        .ifPresent(range -> add(end, range.last, Math.max(range.deadline, now)));
  }

  /** Makes all ranges due by a time. */
  void advanceTo(long time) {
    ranges.replaceAll((first, range) ->
        new Range(first, range.last, Math.min(time, range.deadline), range.grows));
  }

  void clear() {
    ranges.clear();
  }

  long heapBytes() {
    return (long) RANGE_BYTES * ranges.size();
  }
}
