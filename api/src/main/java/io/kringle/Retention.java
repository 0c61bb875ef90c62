package io.kringle;

import java.time.Duration;
import java.util.Objects;

/**
 * Limits which messages a topic keeps. The <i>backlog</i> are the messages that a consumer group or
 * a durable subscription has not acknowledged; they are kept up to a quota. Any other message is
 * removed when one of the first three limits is exceeded.
 *
 * <pre>{@code
 * node.topics().setRetention("readings", Retention.ofAge(Duration.ofDays(7))).await();
 * }</pre>
 *
 * @param items the maximum number of messages, 1 to 999 999, or {@link #UNLIMITED_ITEMS}
 * @param bytes the maximum total size of the payloads and their headers, at least 1, or {@link
 *     #UNLIMITED_BYTES}. The latest message is retained even if it is larger. In a topic of over a
 *     million messages, each counts {@value #MESSAGE_OVERHEAD} further bytes
 * @param age the maximum age, from 1 ms to {@link #MAX_AGE}. Older messages are no longer
 *     delivered, and are deleted from disk a few minutes later
 * @param backlogBytes the quota of the backlog; at least 1. A message counts with its payload, its
 *     headers and {@value #MESSAGE_OVERHEAD} further bytes. An empty backlog takes any publish.
 *     With the default quota, publishes go on until the backlog also exceeds twice the retention,
 *     so a consumer can replay a long history
 * @param whenFull the policy for a publish that would exceed the quota
 */
public record Retention(int items, long bytes, Duration age, long backlogBytes, WhenFull whenFull) {
  /** The bytes that a message adds to a backlog beyond its own size. */
  public static final int MESSAGE_OVERHEAD = 64;

  private static final long DEFAULT_BACKLOG_BYTES = 1L << 30;

  /** The maximum {@link #items}, which stands for any number of messages. */
  public static final int UNLIMITED_ITEMS = 1_000_000;

  /** The value of {@link #bytes} that sets no limit: 1 PiB. */
  public static final long UNLIMITED_BYTES = 1L << 50;

  /** The minimum {@link #age}, and the minimum time to live of a record. */
  public static final Duration MIN_AGE = Duration.ofMillis(1);

  /** The maximum {@link #age}, and the maximum time to live of a record. */
  public static final Duration MAX_AGE = Duration.ofDays(36_525);

  /**
   * The defaults: 64 MiB and one day, and a backlog of up to 1 GiB. While its replicas are short of
   * space, a topic with these limits keeps only its backlog and the latest 10 000 messages.
   */
  public static final Retention DEFAULT =
      new Retention(UNLIMITED_ITEMS, 64L << 20, Duration.ofDays(1));

  /** Validates the arguments. */
  public Retention {
    if (items < 1 || items > UNLIMITED_ITEMS) {
      throw new IllegalArgumentException(
          "items must be between 1 and " + UNLIMITED_ITEMS + ", was " + items);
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

  /** Returns a limit by age alone. Publishes fail if the replicas run out of space. */
  public static Retention ofAge(Duration age) {
    return new Retention(UNLIMITED_ITEMS, UNLIMITED_BYTES, age);
  }

  /** Returns a limit by size alone. */
  public static Retention ofBytes(long bytes) {
    return new Retention(UNLIMITED_ITEMS, bytes, MAX_AGE);
  }

  /** Returns a limit by the number of messages alone. */
  public static Retention ofItems(int items) {
    return new Retention(items, UNLIMITED_BYTES, MAX_AGE);
  }

  /** The policy of a topic whose backlog has reached its quota. */
  public enum WhenFull {
    /**
     * A publish fails at once with {@code UNAVAILABLE}, and names the consumer that is furthest
     * behind.
     */
    REJECT,
    /**
     * The oldest messages leave the backlog. A consumer that misses them ends, unless it has asked
     * for gaps; see {@link TopicHandler#missed}.
     */
    DROP_OLDEST
  }

  /** Returns a copy with the given quota of the backlog, in bytes, and policy at that quota. */
  public Retention backlog(long quota, WhenFull policy) {
    return new Retention(items, bytes, age, quota, policy);
  }
}
