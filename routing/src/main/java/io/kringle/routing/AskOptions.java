package io.kringle.routing;

import java.time.Duration;

/**
 * The timeouts of a request to another node.
 *
 * @param timeout the total time for all attempts; positive
 * @param tryTimeout the time until the request is resent with the same request id; positive
 * @param isLongPoll whether the receiver may hold the request
 * @param maxExtension how much longer a request to one peer waits while that peer is still
 *     answering requests of the same age; not negative
 * @param isAtMostOnce whether only the first attempt of a request to one peer may reach a handler.
 *     The others fetch its response, so that none comes from a later run of the peer. If they fail,
 *     the request fails with {@code UNAVAILABLE}, as after a lost connection
 */
public record AskOptions(
    Duration timeout,
    Duration tryTimeout,
    boolean isLongPoll,
    Duration maxExtension,
    boolean isAtMostOnce) {
  /** Five seconds in total, with a retry each second. */
  public static final AskOptions DEFAULT =
      new AskOptions(Duration.ofSeconds(5), Duration.ofSeconds(1));

  public AskOptions {
    if (timeout.compareTo(Duration.ZERO) <= 0 || tryTimeout.compareTo(Duration.ZERO) <= 0) {
      throw new IllegalArgumentException(
          "the overall timeout and the timeout per attempt must be positive, were "
              + timeout
              + " and "
              + tryTimeout);
    }
    if (maxExtension.isNegative()) {
      throw new IllegalArgumentException("the extension must not be negative, was " + maxExtension);
    }
  }

  /** Creates the options of a request that is no long poll. */
  public AskOptions(Duration timeout, Duration tryTimeout) {
    this(timeout, tryTimeout, false, Duration.ZERO, false);
  }

  /** Returns these options for a long poll. */
  public AskOptions asLongPoll() {
    return new AskOptions(timeout, tryTimeout, true, maxExtension, isAtMostOnce);
  }

  /** Returns these options with a {@link #maxExtension}. */
  public AskOptions extendedByUpTo(Duration extension) {
    return new AskOptions(timeout, tryTimeout, isLongPoll, extension, isAtMostOnce);
  }

  /** Returns these options with {@link #isAtMostOnce}. */
  public AskOptions atMostOnce() {
    return new AskOptions(timeout, tryTimeout, isLongPoll, maxExtension, true);
  }

  /** Returns options with this total timeout, and a retry each second. */
  public static AskOptions within(Duration timeout) {
    return new AskOptions(timeout, DEFAULT.tryTimeout());
  }
}
