package io.kringle;

import java.time.Duration;

/**
 * Limits how many messages a topic keeps, and for how long. When any of the three limits is
 * exceeded, the oldest messages are removed.
 *
 * @param items the maximum number of messages, 1 to 1 000 000
 * @param bytes the maximum total size of the payloads; at least 1. The latest message is retained
 *     even if it is larger
 * @param age the maximum age, from 1 ms to 100 years. Older messages are no longer delivered, and
 *     are deleted from disk a few minutes later
 */
public record Retention(int items, long bytes, Duration age) {
  private static final int MAX_ITEMS = 1_000_000;

  /** The minimum {@link #age}, and the minimum time to live of a record. */
  public static final Duration MIN_AGE = Duration.ofMillis(1);

  /** The maximum {@link #age}, and the maximum time to live of a record. */
  public static final Duration MAX_AGE = Duration.ofDays(36_525);

  /** The defaults: 10 000 messages, 64 MiB and one day. */
  public static final Retention DEFAULT = new Retention(10_000, 64L << 20, Duration.ofDays(1));

  /** Validates the arguments. */
  public Retention {
    if (items < 1 || items > MAX_ITEMS) {
      throw new IllegalArgumentException(
          "items must be between 1 and " + MAX_ITEMS + ", was " + items);
    }
    if (bytes < 1) {
      throw new IllegalArgumentException("bytes must be at least 1, was " + bytes);
    }
    if (age.compareTo(MIN_AGE) < 0 || age.compareTo(MAX_AGE) > 0) {
      throw new IllegalArgumentException(
          "age must be between 1 ms and 100 years, was " + DurationText.of(age));
    }
  }
}
