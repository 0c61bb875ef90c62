package io.kringle;

import java.time.Duration;

/**
 * How an anycast or a manycast finds subscribers that accept it.
 *
 * @param order in which order subscribers are asked
 * @param timeout how long to look for them; positive, at most {@link #MAX_TIMEOUT}
 * @param idempotent whether several subscribers may handle the message. If so, the next subscriber
 *     is asked when one fails or falls silent after it was asked; otherwise the anycast ends with
 *     {@code OUTCOME_UNKNOWN}
 */
public record AnycastOptions(Order order, Duration timeout, boolean idempotent) {
  /** The largest {@link #timeout}. */
  public static final Duration MAX_TIMEOUT = Duration.ofHours(1);

  /** Near and idle subscribers first, five seconds, not idempotent. */
  public static final AnycastOptions DEFAULT =
      new AnycastOptions(Order.NEAR_AND_IDLE, Duration.ofSeconds(5), false);

  /** The order in which subscribers are asked. */
  public enum Order {
    /**
     * First the subscribers of this node, then those of nodes with a short round trip; idle
     * subscribers before busy ones. Only a few nodes are compared.
     */
    NEAR_AND_IDLE,
    /**
     * In random order. The probabilities are equal as far as the number of subscribers is known.
     */
    RANDOM,
    /** In turn, as far as the number of subscribers is known. */
    ROUND_ROBIN
  }

  /** Checks the ranges. */
  public AnycastOptions {
    if (timeout.isNegative() || timeout.isZero() || timeout.compareTo(MAX_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "timeout must be positive and at most 1 h, was " + DurationText.of(timeout));
    }
  }

  /** Returns these options with another order. */
  public AnycastOptions withOrder(Order other) {
    return new AnycastOptions(other, timeout, idempotent);
  }

  /** Returns these options with another timeout. */
  public AnycastOptions withTimeout(Duration other) {
    return new AnycastOptions(order, other, idempotent);
  }

  /** Returns these options for an idempotent message. */
  public AnycastOptions asIdempotent() {
    return new AnycastOptions(order, timeout, true);
  }
}
