package io.kringle;

import java.util.Optional;

/**
 * How a subscriber gets the messages of a topic.
 *
 * <p><b>Buffer.</b> A subscriber gets further messages as long as those that it has not
 * acknowledged are within {@code bufferMessages} and {@code bufferBytes}. One message that is
 * larger is delivered alone.
 *
 * <p><b>Durable subscriptions</b> keep their place in the topic. The next subscriber with the same
 * name, on any node, continues after the last acknowledged message, and ends the subscription of
 * the one before. The place is stored after 256 messages or a second, and when the subscription is
 * cancelled. So after a crash the last messages are delivered again.
 *
 * @param from where to begin. For a durable subscription that exists, its place counts instead
 * @param whenSlow what happens if the subscriber does not keep up
 * @param bufferMessages 1 to 100 000
 * @param bufferBytes in bytes of payload, at least 1
 * @param durable the name of a durable subscription, 1 to 1 024 bytes of UTF-8; empty for one that
 *     is not durable
 */
public record SubscribeOptions(
    Start from, WhenSlow whenSlow, int bufferMessages, int bufferBytes, Optional<String> durable) {
  /** The largest number of a message. */
  public static final long MAX_SEQUENCE = 1L << 60;

  private static final int MAX_MESSAGES = 100_000;

  /** From now on, not durable, {@link WhenSlow#BLOCK}, 64 messages or 256 KiB. */
  public static final SubscribeOptions DEFAULT =
      new SubscribeOptions(new Start.Now(), WhenSlow.BLOCK, 64, 256 << 10, Optional.empty());

  /** Checks the ranges. */
  public SubscribeOptions {
    check(bufferMessages >= 1 && bufferMessages <= MAX_MESSAGES, "bufferMessages", bufferMessages);
    check(bufferBytes >= 1, "bufferBytes", bufferBytes);
    durable.ifPresent(SubscribeOptions::checkName);
  }

  private static void checkName(String name) {
    Optional<String> violation = Names.validate(name);
    if (violation.isPresent()) {
      throw new IllegalArgumentException(
          "the name " + Names.abbreviate(name) + " of a durable subscription " + violation.get());
    }
  }

  private static void check(boolean isInRange, String what, long value) {
    if (!isInRange) {
      throw new IllegalArgumentException(what + " cannot be " + value);
    }
  }

  /** Where a subscription begins. */
  public sealed interface Start {
    /** With the next message that is published, or a little earlier. */
    record Now() implements Start {}

    /**
     * After the message with this number. If the topic does not keep the next messages any more,
     * the subscriber is told. If the topic has not reached the number yet, it is the same as {@link
     * Now}.
     *
     * @param sequence 0 to begin with the first message ever published
     */
    record After(long sequence) implements Start {
      /** Checks the range. */
      public After {
        check(sequence >= 0 && sequence <= MAX_SEQUENCE, "a message's number", sequence);
      }
    }

    /**
     * As {@link After}, and for a durable subscription it overrides the stored place. For a
     * subscriber that knows which messages it has handled.
     *
     * @param sequence 0 to begin with the first message ever published
     */
    record Resume(long sequence) implements Start {
      /** Checks the range. */
      public Resume {
        check(sequence >= 0 && sequence <= MAX_SEQUENCE, "a message's number", sequence);
      }
    }

    /** With the oldest message that the topic keeps. */
    record Oldest() implements Start {}
  }

  /**
   * What happens to a subscriber that does not keep up with the topic. Other subscribers never wait
   * for it.
   */
  public enum WhenSlow {
    /**
     * The subscriber gets the messages later, from the topic's replicas. It misses those that the
     * topic does not keep any more by then.
     */
    BLOCK,
    /**
     * The oldest waiting messages are dropped, and the subscriber is told how many. While the
     * subscriber still catches up with the past, nothing is dropped.
     */
    DROP_OLDEST,
    /** The subscription ends where {@link #DROP_OLDEST} would drop a message. */
    DISCONNECT
  }

  /** Returns these options with another beginning. */
  public SubscribeOptions from(Start start) {
    return new SubscribeOptions(start, whenSlow, bufferMessages, bufferBytes, durable);
  }

  /** Returns these options with another policy for a slow subscriber. */
  public SubscribeOptions whenSlow(WhenSlow policy) {
    return new SubscribeOptions(from, policy, bufferMessages, bufferBytes, durable);
  }

  /** Returns these options with another buffer. */
  public SubscribeOptions buffer(int messages, int bytes) {
    return new SubscribeOptions(from, whenSlow, messages, bytes, durable);
  }

  /** Returns these options for a durable subscription. */
  public SubscribeOptions durable(String name) {
    return new SubscribeOptions(from, whenSlow, bufferMessages, bufferBytes, Optional.of(name));
  }
}
