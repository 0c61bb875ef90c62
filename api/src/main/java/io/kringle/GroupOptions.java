package io.kringle;

import io.kringle.SubscribeOptions.Start;
import java.time.Duration;

/**
 * Options for a member of a consumer group.
 *
 * @param from the position at which a new group starts. An existing group continues from its
 *     committed offset
 * @param concurrency the maximum number of unacknowledged messages of this member; 1 to 1 000
 * @param ackTimeout the maximum time to acknowledge a message, from one second to one day. The
 *     message is then redelivered to another member. The time starts when the handler is called. A
 *     member whose calls all exceed it gets no more messages until one returns
 * @param maxAttempts the maximum number of deliveries before a message becomes a dead letter, 1 to
 *     1 000; see {@link KringleTopics#deadLetters}
 * @param retryDelay the mean delay before a failed message is redelivered, from 1 ms to one hour.
 *     The delay doubles with each failure, up to a factor of {@value #MAX_BACKOFF}
 * @param parallelism the maximum number of calls of the handler at a time, each on its own thread;
 *     1 to 1 000. It raises a lower {@code concurrency}
 * @param allowsGaps see {@link #allowGaps}
 * @param keyPrefix see {@link #keyPrefix(String)}; empty for all messages
 */
public record GroupOptions(
    Start from,
    int concurrency,
    Duration ackTimeout,
    int maxAttempts,
    Duration retryDelay,
    int parallelism,
    boolean allowsGaps,
    String keyPrefix) {
  /** The maximum factor by which {@link #retryDelay} grows. */
  public static final int MAX_BACKOFF = 64;

  /** The minimum {@link #ackTimeout}. */
  public static final Duration MIN_ACK_TIMEOUT = Duration.ofSeconds(1);

  /** The maximum {@link #ackTimeout}. */
  public static final Duration MAX_ACK_TIMEOUT = Duration.ofDays(1);

  /** The minimum {@link #retryDelay}. */
  public static final Duration MIN_RETRY_DELAY = Duration.ofMillis(1);

  /** The maximum {@link #retryDelay}. */
  public static final Duration MAX_RETRY_DELAY = Duration.ofHours(1);

  /**
   * The defaults: start with new messages, a concurrency of 16, an acknowledgement timeout of 30 s,
   * 16 attempts, a retry delay of 500 ms, one call at a time, and no gaps.
   */
  public static final GroupOptions DEFAULT =
      new GroupOptions(
          new Start.Now(), 16, Duration.ofSeconds(30), 16, Duration.ofMillis(500), 1, false, "");

  /** The maximum {@link #concurrency}. */
  public static final int MAX_CONCURRENCY = 1_000;

  /** The upper bound of {@link #maxAttempts}. */
  public static final int MAX_ATTEMPTS = 1_000;

  /** Validates the arguments. */
  public GroupOptions {
    Headers.checkKeyPrefix(keyPrefix);
    if (concurrency < 1 || concurrency > MAX_CONCURRENCY) {
      throw new IllegalArgumentException(
          "concurrency must be between 1 and " + MAX_CONCURRENCY + ", was " + concurrency);
    }
    if (parallelism < 1 || parallelism > MAX_CONCURRENCY) {
      throw new IllegalArgumentException(
          "parallelism must be between 1 and " + MAX_CONCURRENCY + ", was " + parallelism);
    }
    if (ackTimeout.compareTo(MIN_ACK_TIMEOUT) < 0 || ackTimeout.compareTo(MAX_ACK_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "ackTimeout must be between 1 s and 24 h, was " + DurationText.of(ackTimeout));
    }
    if (maxAttempts < 1 || maxAttempts > MAX_ATTEMPTS) {
      throw new IllegalArgumentException(
          "maxAttempts must be between 1 and " + MAX_ATTEMPTS + ", was " + maxAttempts);
    }
    if (retryDelay.compareTo(MIN_RETRY_DELAY) < 0 || retryDelay.compareTo(MAX_RETRY_DELAY) > 0) {
      throw new IllegalArgumentException(
          "retryDelay must be between 1 ms and 1 h, was " + DurationText.of(retryDelay));
    }
  }

  /** Returns a copy with the given start position. */
  public GroupOptions from(Start start) {
    return new GroupOptions(
        start,
        concurrency,
        ackTimeout,
        maxAttempts,
        retryDelay,
        parallelism,
        allowsGaps,
        keyPrefix);
  }

  /** Returns a copy with the given maximum number of unacknowledged messages. */
  public GroupOptions concurrency(int messages) {
    return new GroupOptions(
        from, messages, ackTimeout, maxAttempts, retryDelay, parallelism, allowsGaps, keyPrefix);
  }

  /** Returns a copy with the given acknowledgement timeout. */
  public GroupOptions ackTimeout(Duration time) {
    return new GroupOptions(
        from, concurrency, time, maxAttempts, retryDelay, parallelism, allowsGaps, keyPrefix);
  }

  /** Returns a copy with the given maximum number of deliveries. */
  public GroupOptions maxAttempts(int count) {
    return new GroupOptions(
        from, concurrency, ackTimeout, count, retryDelay, parallelism, allowsGaps, keyPrefix);
  }

  /** Returns a copy with the given initial retry delay. */
  public GroupOptions retryDelay(Duration first) {
    return new GroupOptions(
        from, concurrency, ackTimeout, maxAttempts, first, parallelism, allowsGaps, keyPrefix);
  }

  /** Returns a copy whose handler is called for up to this many messages at a time. */
  public GroupOptions parallelism(int calls) {
    return new GroupOptions(
        from, concurrency, ackTimeout, maxAttempts, retryDelay, calls, allowsGaps, keyPrefix);
  }

  /**
   * Returns a copy whose member lets the group go on after messages that the topic no longer
   * retains. By default, the membership ends with an error; see {@link TopicHandler#missed}.
   */
  public GroupOptions allowGaps() {
    return new GroupOptions(
        from, concurrency, ackTimeout, maxAttempts, retryDelay, parallelism, true, keyPrefix);
  }

  /**
   * Returns a copy whose group receives only the messages whose {@linkplain Headers#orderingKey
   * ordering key} begins with a prefix. A group keeps the prefix with which it was created; a
   * member with another fails with {@code INVALID}.
   *
   * @param prefix at most {@value Headers#MAX_ORDERING_KEY_BYTES} bytes
   */
  public GroupOptions keyPrefix(String prefix) {
    return new GroupOptions(
        from, concurrency, ackTimeout, maxAttempts, retryDelay, parallelism, allowsGaps, prefix);
  }
}
