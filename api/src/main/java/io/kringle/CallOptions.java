package io.kringle;

import java.time.Duration;
import java.util.Optional;

/**
 * How a {@linkplain KringleService typed service} is called.
 *
 * @param timeout how long to wait for the answer; a millisecond to {@link #MAX_TIMEOUT}
 * @param idempotencyKey names the request: a service that {@linkplain KringleService#deduplicated
 *     remembers} its answers handles it once, however often it is called. 1 to 256 characters
 * @param priority 0 (first) to 3: a node without {@linkplain KringleService#needs room} refuses the
 *     less urgent ones first
 */
public record CallOptions(Duration timeout, Optional<String> idempotencyKey, int priority) {
  /** The largest {@link #timeout}. */
  public static final Duration MAX_TIMEOUT = Duration.ofHours(1);

  private static final int MAX_KEY_LENGTH = 256;
  private static final int LOWEST_PRIORITY = 3;
  private static final Duration MIN_TIMEOUT = Duration.ofMillis(1);

  /** Checks the range. */
  public CallOptions {
    if (timeout.compareTo(MIN_TIMEOUT) < 0 || timeout.compareTo(MAX_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "timeout must be 1 ms to 1 h, was " + DurationText.of(timeout));
    }
    if (priority < 0 || priority > LOWEST_PRIORITY) {
      throw new IllegalArgumentException("priority is 0 to 3, was " + priority);
    }
    if (idempotencyKey
        .filter(name -> name.isEmpty() || name.length() > MAX_KEY_LENGTH)
        .isPresent()) {
      throw new IllegalArgumentException("once has 1 to " + MAX_KEY_LENGTH + " characters");
    }
  }

  /** Waits so long for the answer. */
  public static CallOptions timeout(Duration timeout) {
    return new CallOptions(timeout, Optional.empty(), 1);
  }

  /** Has the request handled once, of all with this name and key. */
  public CallOptions idempotencyKey(String name) {
    return new CallOptions(timeout, Optional.of(name), priority);
  }

  /** Is so urgent: 0 (first) to 3, usually 1. */
  public CallOptions priority(int newPriority) {
    return new CallOptions(timeout, idempotencyKey, newPriority);
  }

  /**
   * Waits so long for the answer.
   *
   * @param timeout a number and its unit: {@code 500ms}, {@code 90s}, {@code 5m} or {@code 1h}
   * @throws IllegalArgumentException if it is anything else, or out of range
   */
  public static CallOptions timeout(String timeout) {
    return timeout(
        DurationText.parse(timeout)
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "a timeout is a time, "
                            + DurationText.EXAMPLES
                            + ", not '"
                            + timeout
                            + "'")));
  }
}
