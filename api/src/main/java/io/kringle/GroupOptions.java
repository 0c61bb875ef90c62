package io.kringle;

import io.kringle.SubscribeOptions.Start;
import java.time.Duration;

/**
 * How a member takes part in a group.
 *
 * @param from where a new group begins. An existing group continues at its place
 * @param concurrency how many messages the member may have without having acknowledged them, 1 to 1
 *     000
 * @param ackTimeout how long the member may take to acknowledge a message, a second to a day. After
 *     that another member gets it
 * @param maxAttempts how often a message is delivered before it becomes a dead letter, 1 to 1 000;
 *     see {@link KringleTopics#deadLetters}
 * @param retryDelay the mean wait before a failed message is delivered again, a millisecond to an
 *     hour. It doubles with each failure, up to {@value #MAX_BACKOFF} times
 */
public record GroupOptions(
    Start from, int concurrency, Duration ackTimeout, int maxAttempts, Duration retryDelay) {
  /** The largest factor by which {@link #retryDelay} grows. */
  public static final int MAX_BACKOFF = 64;

  /** The shortest {@link #ackTimeout}. */
  public static final Duration MIN_ACK_TIMEOUT = Duration.ofSeconds(1);

  /** The longest. */
  public static final Duration MAX_ACK_TIMEOUT = Duration.ofDays(1);

  /** The shortest {@link #retryDelay}. */
  public static final Duration MIN_RETRY_DELAY = Duration.ofMillis(1);

  /** The longest. */
  public static final Duration MAX_RETRY_DELAY = Duration.ofHours(1);

  /**
   * From now on, 16 messages at a time, 30 s to acknowledge, 16 attempts, a first pause of 500 ms.
   */
  public static final GroupOptions DEFAULT =
      new GroupOptions(new Start.Now(), 16, Duration.ofSeconds(30), 16, Duration.ofMillis(500));

  /** The largest {@link #concurrency}. */
  public static final int MAX_CONCURRENCY = 1_000;

  /** The largest number of {@link #maxAttempts}. */
  public static final int MAX_ATTEMPTS = 1_000;

  /** Checks the ranges. */
  public GroupOptions {
    if (concurrency < 1 || concurrency > MAX_CONCURRENCY) {
      throw new IllegalArgumentException(
          "room must be between 1 and " + MAX_CONCURRENCY + ", was " + concurrency);
    }
    if (ackTimeout.compareTo(MIN_ACK_TIMEOUT) < 0 || ackTimeout.compareTo(MAX_ACK_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "acknowledgeWithin must be between 1 s and 24 h, was " + DurationText.of(ackTimeout));
    }
    if (maxAttempts < 1 || maxAttempts > MAX_ATTEMPTS) {
      throw new IllegalArgumentException(
          "attempts must be between 1 and " + MAX_ATTEMPTS + ", was " + maxAttempts);
    }
    if (retryDelay.compareTo(MIN_RETRY_DELAY) < 0 || retryDelay.compareTo(MAX_RETRY_DELAY) > 0) {
      throw new IllegalArgumentException(
          "pause must be between 1 ms and 1 h, was " + DurationText.of(retryDelay));
    }
  }

  /** Returns these options with another beginning. */
  public GroupOptions from(Start start) {
    return new GroupOptions(start, concurrency, ackTimeout, maxAttempts, retryDelay);
  }

  /** Returns these options with room for another number of messages. */
  public GroupOptions concurrency(int messages) {
    return new GroupOptions(from, messages, ackTimeout, maxAttempts, retryDelay);
  }

  /** Returns these options with another time to acknowledge. */
  public GroupOptions ackTimeout(Duration time) {
    return new GroupOptions(from, concurrency, time, maxAttempts, retryDelay);
  }

  /** Returns these options with another number of attempts. */
  public GroupOptions maxAttempts(int count) {
    return new GroupOptions(from, concurrency, ackTimeout, count, retryDelay);
  }

  /** Returns these options with another first pause. */
  public GroupOptions retryDelay(Duration first) {
    return new GroupOptions(from, concurrency, ackTimeout, maxAttempts, first);
  }
}
