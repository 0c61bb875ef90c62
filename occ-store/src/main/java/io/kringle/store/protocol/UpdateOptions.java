package io.kringle.store.protocol;

import java.time.Duration;

/**
 * The retry policy and the fencing token of an update.
 *
 * @param attempts the maximum number of runs of the resolver; at least 1
 * @param backOff the mean delay after the first conflict; jittered, and doubled after each conflict
 * @param maxBackOff the maximum mean delay
 * @param token the fencing token; 0: none
 */
public record UpdateOptions(int attempts, Duration backOff, Duration maxBackOff, long token) {
  public static final UpdateOptions DEFAULT =
      new UpdateOptions(20, Duration.ofMillis(2), Duration.ofMillis(200), 0);

  public UpdateOptions {
    if (attempts < 1 || backOff.isNegative() || maxBackOff.compareTo(backOff) < 0) {
      throw new IllegalArgumentException(
          "invalid retry policy: "
              + attempts
              + " attempts, back-off "
              + backOff
              + " to "
              + maxBackOff);
    }
  }

  public UpdateOptions withAttempts(int newAttempts) {
    return new UpdateOptions(newAttempts, backOff, maxBackOff, token);
  }

  public UpdateOptions guardedBy(long newToken) {
    return new UpdateOptions(attempts, backOff, maxBackOff, newToken);
  }
}
