package io.kringle;

import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * Options for a subscription to a topic.
 *
 * <p><b>Buffer.</b> A subscriber receives further messages as long as its unacknowledged messages
 * stay within {@code bufferMessages} and {@code bufferBytes}. A message larger than the buffer is
 * delivered on its own.
 *
 * <p><b>Durable subscriptions</b> store their offset in the topic. A new subscriber with the same
 * name, on any node, replaces the previous subscriber and continues after the last acknowledged
 * message. The offset is committed after 256 messages or one second, and on cancellation, so the
 * latest messages are redelivered after a crash. The topic keeps the messages after the offset; see
 * {@link Retention}. If the handler fails, it gets the message again after 0.5 s, a delay that
 * doubles up to 32 s, and later messages wait.
 *
 * @param from the start position. An existing durable subscription continues from its committed
 *     offset instead
 * @param whenSlow the policy for a subscriber that cannot keep up
 * @param bufferMessages the maximum number of unacknowledged messages, 1 to 100 000
 * @param bufferBytes the maximum total payload size of unacknowledged messages; at least 1
 * @param durable the name of the durable subscription, 1 to 1 024 bytes of UTF-8; empty for a
 *     non-durable subscription
 * @param allowsGaps see {@link #allowGaps}
 * @param keyPrefix see {@link #keyPrefix(String)}; empty for all messages
 */
public record SubscribeOptions(
    Start from,
    WhenSlow whenSlow,
    int bufferMessages,
    int bufferBytes,
    Optional<String> durable,
    boolean allowsGaps,
    String keyPrefix) {
  /** The maximum sequence number of a message. */
  public static final long MAX_SEQUENCE = 1L << 60;

  private static final int MAX_MESSAGES = 100_000;

  /**
   * The defaults: start with new messages, not durable, no gaps, {@link WhenSlow#BLOCK}, and a
   * buffer of 64 messages or 256 KiB.
   */
  public static final SubscribeOptions DEFAULT =
      new SubscribeOptions(
          new Start.Now(), WhenSlow.BLOCK, 64, 256 << 10, Optional.empty(), false, "");

  /** Validates the arguments. */
  public SubscribeOptions {
    check("bufferMessages", bufferMessages, 1, MAX_MESSAGES);
    check("bufferBytes", bufferBytes, 1, Integer.MAX_VALUE);
    durable.ifPresent(SubscribeOptions::checkName);
    Headers.checkKeyPrefix(keyPrefix);
    if (!keyPrefix.isEmpty() && whenSlow != WhenSlow.BLOCK) {
      throw new IllegalArgumentException(
          "a subscription with a key prefix requires WhenSlow.BLOCK");
    }
  }

  private static void checkName(String name) {
    Optional<String> violation = Names.validate(name);
    if (violation.isPresent()) {
      throw new IllegalArgumentException(
          "the name " + Names.abbreviate(name) + " of a durable subscription " + violation.get());
    }
  }

  private static void check(String name, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          name + " must be between " + min + " and " + max + ", was " + value);
    }
  }

  /** The position at which a subscription starts. */
  public sealed interface Start {
    /** Starts with the next published message, or slightly earlier. */
    record Now() implements Start {}

    /**
     * Starts after the given sequence number. If the topic no longer retains the following
     * messages, they are a {@linkplain TopicHandler#missed gap}. If the topic has not reached the
     * number yet, this is equivalent to {@link Now}.
     *
     * @param sequence 0 to start with the first message ever published
     */
    record After(long sequence) implements Start {
      /** Validates the sequence number. */
      public After {
        check("sequence", sequence, 0, MAX_SEQUENCE);
      }
    }

    /**
     * Like {@link After}, but also overrides the committed offset of a durable subscription. Use it
     * for a subscriber that tracks its own progress.
     *
     * @param sequence 0 to start with the first message ever published
     */
    record Resume(long sequence) implements Start {
      /** Validates the sequence number. */
      public Resume {
        check("sequence", sequence, 0, MAX_SEQUENCE);
      }
    }

    /** Starts with the oldest retained message. */
    record Oldest() implements Start {}

    /**
     * Starts with the first message whose {@linkplain TopicMessage#time time} is not before the
     * given one. A time before the oldest retained message is equivalent to {@link Oldest}, and one
     * after the latest to {@link Now}.
     */
    record At(Instant time) implements Start {
      /** Rejects null. */
      public At {
        Objects.requireNonNull(time, "the time is null");
      }
    }
  }

  /**
   * The policy for a subscriber that cannot keep up with the topic. A slow subscriber never delays
   * other subscribers.
   */
  public enum WhenSlow {
    /**
     * Delivers the messages later, from the topic's replicas. Messages that the topic no longer
     * retains by then are a {@linkplain TopicHandler#missed gap}.
     */
    BLOCK,
    /**
     * Drops the oldest waiting messages, and notifies the subscriber of their number. Nothing is
     * dropped while the subscriber is still catching up from an earlier start position. This policy
     * implies {@link SubscribeOptions#allowGaps}.
     */
    DROP_OLDEST,
    /** Ends the subscription at the point where {@link #DROP_OLDEST} would drop a message. */
    DISCONNECT
  }

  /** Returns a copy with the given start position. */
  public SubscribeOptions from(Start start) {
    return new SubscribeOptions(
        start, whenSlow, bufferMessages, bufferBytes, durable, allowsGaps, keyPrefix);
  }

  /** Returns a copy with the given policy for a slow subscriber. */
  public SubscribeOptions whenSlow(WhenSlow policy) {
    return new SubscribeOptions(
        from, policy, bufferMessages, bufferBytes, durable, allowsGaps, keyPrefix);
  }

  /** Returns a copy with the given buffer limits. */
  public SubscribeOptions buffer(int messages, int bytes) {
    return new SubscribeOptions(from, whenSlow, messages, bytes, durable, allowsGaps, keyPrefix);
  }

  /** Returns a copy for the durable subscription with the given name. */
  public SubscribeOptions durable(String name) {
    return new SubscribeOptions(
        from, whenSlow, bufferMessages, bufferBytes, Optional.of(name), allowsGaps, keyPrefix);
  }

  /**
   * Returns a copy whose subscription goes on after messages that the topic no longer retains, or
   * that a typed subscriber cannot deserialize. By default, the subscription ends with an error;
   * see {@link TopicHandler#missed}.
   */
  public SubscribeOptions allowGaps() {
    return new SubscribeOptions(
        from, whenSlow, bufferMessages, bufferBytes, durable, true, keyPrefix);
  }

  /**
   * Returns a copy that receives only the messages whose {@linkplain Headers#orderingKey ordering
   * key} begins with a prefix, and no anycasts. The servers filter. A durable subscription keeps
   * the prefix with which it was created; a subscriber with another fails with {@code INVALID}.
   *
   * @param prefix at most {@value Headers#MAX_ORDERING_KEY_BYTES} bytes. It requires {@link
   *     WhenSlow#BLOCK}
   */
  public SubscribeOptions keyPrefix(String prefix) {
    return new SubscribeOptions(
        from, whenSlow, bufferMessages, bufferBytes, durable, allowsGaps, prefix);
  }

  /**
   * Returns whether these options allow gaps, or ask for them with {@link WhenSlow#DROP_OLDEST}.
   */
  public boolean continuesAfterGap() {
    return allowsGaps || whenSlow == WhenSlow.DROP_OLDEST;
  }
}
