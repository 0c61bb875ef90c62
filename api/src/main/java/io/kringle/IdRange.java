package io.kringle;

import java.util.Locale;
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
