package io.kringle.ring;

import java.time.Duration;
import java.util.List;

/**
 * Checks of the components of records, messages above all: a value out of range is refused by the
 * constructor. When a message is decoded, that makes it malformed and ends the connection of its
 * sender; when this node makes the message, it shows the mistake where it is made.
 *
 * <p>Every check returns the value, or throws an {@link IllegalArgumentException} that names it.
 */
public final class Ranges {
  /**
   * The largest number of an entry, an item, a term or a version. Numbers are counted up from zero,
   * one for each thing that happened, so none of them comes near it; and what is added to one of
   * them, or multiplied with two, does not overflow.
   */
  public static final long MAX_NUMBER = 1L << 60;

  /** The longest time that one node tells another, in milliseconds: ten years. */
  public static final long MAX_MILLIS = Duration.ofDays(3_653).toMillis();

  private Ranges() {}

  /** A number of 0 to {@link #MAX_NUMBER}. */
  public static long number(String name, long value) {
    return within(name, value, 0, MAX_NUMBER);
  }

  /** A time of 0 to {@link #MAX_MILLIS}. */
  public static long millis(String name, long value) {
    return within(name, value, 0, MAX_MILLIS);
  }

  /** A count, 0 or more. */
  public static int count(String name, int value) {
    return within(name, value, 0, Integer.MAX_VALUE);
  }

  /** A value from {@code least} to {@code most}. */
  public static int within(String name, int value, int min, int max) {
    return (int) within(name, (long) value, min, max);
  }

  /** A value from {@code least} to {@code most}. */
  public static long within(String name, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          name + " must be between " + min + " and " + max + ", was " + value);
    }
    return value;
  }

  /** An immutable copy of a list that has at most {@code most} elements, none of them null. */
  public static <T> List<T> atMost(String name, int max, List<T> values) {
    within("the size of " + name, values.size(), 0, max);
    return List.copyOf(values);
  }
}
