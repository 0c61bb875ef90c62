package io.kringle;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;

/**
 * A contiguous range of ids on the ring. It runs clockwise, starts at {@code from} (inclusive) and
 * ends before {@code to}. Ids are 40 hexadecimal digits. A range is never empty: if {@code to} is
 * less than {@code from}, the range wraps past the highest id, and if both are equal, it is the
 * whole ring.
 *
 * @param from the first id of the range, in lower case
 * @param to the first id after the range, in lower case
 */
public record IdRange(String from, String to) {

  private static final int BRIEF_DIGITS = 8;
  private static final String BELOW_ALL = "";
  private static final String ABOVE_ALL = "g";
  private static final Pattern ID = Pattern.compile("[0-9a-fA-F]{40}");

  /**
   * Converts the ids to lower case.
   *
   * @throws IllegalArgumentException if an id is malformed
   */
  public IdRange {
    from = normalize(from);
    to = normalize(to);
  }

  /**
   * Returns whether an id, such as the {@linkplain KringleRing#idOf id of a key}, is in this range.
   *
   * @throws IllegalArgumentException if the id is malformed
   */
  public boolean contains(String id) {
    String point = normalize(id);
    boolean isAfterStart = point.compareTo(from) >= 0;
    boolean isBeforeEnd = point.compareTo(to) < 0;
    return from.compareTo(to) < 0 ? isAfterStart && isBeforeEnd : isAfterStart || isBeforeEnd;
  }

  /** Returns whether this range contains every id. */
  public boolean isWholeRing() {
    return from.equals(to);
  }

  /** Returns the first digits of both ends, such as {@code 5f3a09c1..8c21e7d0}. */
  public String brief() {
    return from.substring(0, BRIEF_DIGITS) + ".." + to.substring(0, BRIEF_DIGITS);
  }

  /** Returns the longest ranges that lie outside all of the given ones, which may overlap. */
  static List<IdRange> outside(List<IdRange> ranges) {
    if (ranges.isEmpty()) {
      return List.of(new IdRange("0".repeat(40), "0".repeat(40)));
    }
    TreeSet<String> starts = new TreeSet<>(ranges.stream().map(IdRange::from).toList());
    NavigableMap<String, String> reach = reach(ranges);
    return ranges.stream()
        .map(IdRange::to)
        .distinct()
        .sorted()
        .filter(end -> reach.floorEntry(end).getValue().compareTo(end) <= 0)
        .map(
            end -> new IdRange(end, Objects.requireNonNullElse(starts.higher(end), starts.first())))
        .toList();
  }

  /** Maps each start to the farthest end of the ranges that start there or earlier. */
  private static NavigableMap<String, String> reach(List<IdRange> ranges) {
    BinaryOperator<String> farther = BinaryOperator.maxBy(Comparator.naturalOrder());
    NavigableMap<String, String> reach = new TreeMap<>();
    for (IdRange range : ranges) {
      boolean wraps = range.from.compareTo(range.to) >= 0;
      reach.merge(range.from, wraps ? ABOVE_ALL : range.to, farther);
      reach.merge(BELOW_ALL, wraps ? range.to : BELOW_ALL, farther);
    }
    String farthest = BELOW_ALL;
    for (Map.Entry<String, String> entry : reach.entrySet()) {
      farthest = farther.apply(farthest, entry.getValue());
      entry.setValue(farthest);
    }
    return reach;
  }

  private static String normalize(String id) {
    if (!ID.matcher(id).matches()) {
      throw new IllegalArgumentException(
          "an id must have 40 hexadecimal digits, was "
              + Names.abbreviate(id)
              + "; ring().idOf(key) returns the id of a key");
    }
    return id.toLowerCase(Locale.ROOT);
  }
}
