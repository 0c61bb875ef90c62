package io.kringle.store.protocol;

import io.kringle.common.Ranges;

/**
 * The maximum number of attempts and the fencing token of an update.
 *
 * @param attempts the maximum number of runs of the resolver; at least 1
 * @param token the fencing token; 0: none
 */
public record UpdateOptions(int attempts, long token) {
  public static final UpdateOptions DEFAULT = new UpdateOptions(20, 0);

  public UpdateOptions {
    Ranges.atLeast("attempts", 1, attempts);
  }

  public UpdateOptions withAttempts(int newAttempts) {
    return new UpdateOptions(newAttempts, token);
  }

  public UpdateOptions guardedBy(long newToken) {
    return new UpdateOptions(attempts, newToken);
  }
}
