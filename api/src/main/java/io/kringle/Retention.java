package io.kringle;

import java.time.Duration;
import java.util.Objects;

/**
 * Limits which messages a topic keeps. The <i>backlog</i> are the messages that a consumer group or
 * a durable subscription has not acknowledged; they are kept up to a quota. Any other message is
 * removed when one of the first three limits is exceeded.
 *
 * <pre>{@code
 * Retention limits = Retention.DEFAULT.backlog(64 << 20, Retention.WhenFull.DROP_OLDEST);
 * node.topics().setRetention("readings", limits).await();
 * }</pre>
 *
 * @param items the maximum number of messages, 1 to 1 000 000
 * @param bytes the maximum total size of the payloads; at least 1. The latest message is retained
 *     even if it is larger
 * @param age the maximum age, from 1 ms to 100 years. Older messages are no longer delivered, and
 *     are deleted from disk a few minutes later
 * @param backlogBytes the quota of the backlog; at least 1. A message counts with its payload, its
 *     headers and {@value #MESSAGE_OVERHEAD} further bytes. An empty backlog takes any publish
 * @param whenFull the policy for a publish that would exceed the quota
 */
public record Retention(int items, long bytes, Duration age, long backlogBytes, WhenFull whenFull) {
  /** The bytes that a message adds to a backlog beyond its own size. */
  public static final int MESSAGE_OVERHEAD = 64;

  private static final long DEFAULT_BACKLOG_BYTES = 1L << 30;
  private static final int MAX_ITEMS = 1_000_000;

  /** The minimum {@link #age}, and the minimum time to live of a record. */
  public static final Duration MIN_AGE = Duration.ofMillis(1);

  /** The maximum {@link #age}, and the maximum time to live of a record. */
  public static final Duration MAX_AGE = Duration.ofDays(36_525);

  /** The defaults: 10 000 messages, 64 MiB and one day, and a backlog of up to 1 GiB. */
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
    if (backlogBytes < 1) {
      throw new IllegalArgumentException("backlogBytes must be at least 1, was " + backlogBytes);
    }
    Objects.requireNonNull(whenFull, "whenFull is null");
    if (age.compareTo(MIN_AGE) < 0 || age.compareTo(MAX_AGE) > 0) {
      throw new IllegalArgumentException(
          "age must be between 1 ms and 100 years, was " + DurationText.of(age));
    }
  }

  /** Creates limits with the default backlog: up to 1 GiB, and then publishes fail. */
  public Retention(int items, long bytes, Duration age) {
    this(items, bytes, age, DEFAULT_BACKLOG_BYTES, WhenFull.REJECT);
  }

  /** The policy of a topic whose backlog has reached its quota. */
  public enum WhenFull {
    /**
     * A publish fails at once with {@code UNAVAILABLE}, and names the consumer that is furthest
     * behind.
     */
    REJECT,
    /**
     * The oldest messages leave the backlog. A consumer that misses them is told through {@link
     * TopicHandler#missed}.
     */
    DROP_OLDEST
  }

  /** Returns a copy with the given quota of the backlog, in bytes, and policy at that quota. */
  public Retention backlog(long quota, WhenFull policy) {
    return new Retention(items, bytes, age, quota, policy);
  }
}
