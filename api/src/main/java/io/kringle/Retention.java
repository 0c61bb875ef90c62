package io.kringle;

import java.time.Duration;

/**
 * How many messages a topic keeps. The oldest messages go first when any of the three limits is
 * exceeded.
 *
 * @param items the largest number of messages, 1 to 1 000 000
 * @param bytes the largest size of all payloads together, at least 1. The latest message is kept
 *     even if it is larger
 * @param age the largest age, a millisecond to 100 years. Older messages are not delivered any
 *     more, and are deleted from the disks some minutes later
 */
public record Retention(int items, long bytes, Duration age) {
  private static final int MAX_ITEMS = 1_000_000;

  /** The smallest age of messages, and the smallest time to live of a record. */
  public static final Duration MIN_AGE = Duration.ofMillis(1);

  /** The largest age of messages, and the largest time to live of a record. */
  public static final Duration MAX_AGE = Duration.ofDays(36_525);

  /** 10 000 messages, 64 MiB, one day. */
  public static final Retention DEFAULT = new Retention(10_000, 64L << 20, Duration.ofDays(1));

  /** Checks the ranges. */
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
