package io.kringle.ring;

import java.time.Duration;
import java.util.List;

/**
 * Range checks for the constructors of records, mainly messages. A decoded message with an invalid
 * value is malformed, and its connection is closed; a locally created one fails at the faulty call.
 *
 * <p>Each check returns the value, or throws an {@link IllegalArgumentException} that names it.
 */
public final class Ranges {
  /**
   * The maximum index, term or version. Counters start at zero and never get near it, and adding
   * two such numbers does not overflow.
   */
  public static final long MAX_NUMBER = 1L << 60;

  /** The maximum duration in a message, in milliseconds: ten years. */
  public static final long MAX_MILLIS = Duration.ofDays(3_653).toMillis();

  private Ranges() {}

  public static long number(String name, long value) {
    return within(name, value, 0, MAX_NUMBER);
  }

  public static long millis(String name, long value) {
    return within(name, value, 0, MAX_MILLIS);
  }

  public static int count(String name, int value) {
    return within(name, value, 0, Integer.MAX_VALUE);
  }

  public static int within(String name, int value, int min, int max) {
    return (int) within(name, (long) value, min, max);
  }

  public static long within(String name, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          name + " must be between " + min + " and " + max + ", was " + value);
    }
    return value;
  }

  /** Returns an immutable copy of a list with at most {@code max} elements, none of them null. */
  public static <T> List<T> atMost(String name, int max, List<T> values) {
    within("the size of " + name, values.size(), 0, max);
    return List.copyOf(values);
  }
}
