package io.kringle;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * Options for a call to a {@link KringleService}.
 *
 * @param timeout the maximum time to wait for the response; from 1 ms to {@link #MAX_TIMEOUT}
 * @param idempotencyKey identifies the request, so that a {@linkplain KringleService#deduplicated
 *     deduplicated} service handles it once, no matter how often it is called; 1 to 256 characters
 * @param priority from 0 (highest) to 3. An overloaded node rejects requests of lower priority
 *     first
 * @param headers the headers, which the handler reads from its {@link CallContext} or {@link
 *     EntityEffect}
 */
public record CallOptions(
    Duration timeout, Optional<String> idempotencyKey, int priority, Headers headers) {
  /** The maximum {@link #timeout}. */
  public static final Duration MAX_TIMEOUT = Duration.ofHours(1);

  private static final int MAX_KEY_LENGTH = 256;
  private static final int LOWEST_PRIORITY = 3;
  private static final Duration MIN_TIMEOUT = Duration.ofMillis(1);

  /** Validates the arguments. */
  public CallOptions {
    Objects.requireNonNull(headers, "the headers are null");
    if (timeout.compareTo(MIN_TIMEOUT) < 0 || timeout.compareTo(MAX_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "timeout must be between 1 ms and 1 h, was " + DurationText.of(timeout));
    }
    if (priority < 0 || priority > LOWEST_PRIORITY) {
      throw new IllegalArgumentException("priority must be between 0 and 3, was " + priority);
    }
    if (idempotencyKey
        .filter(name -> name.isEmpty() || name.length() > MAX_KEY_LENGTH)
        .isPresent()) {
      throw new IllegalArgumentException(
          "idempotencyKey must have 1 to " + MAX_KEY_LENGTH + " characters");
    }
    idempotencyKey.ifPresent(key -> Names.checkEncodable("idempotencyKey", key));
  }

  /** Returns options with the given timeout, priority 1 and no idempotency key. */
  public static CallOptions timeout(Duration timeout) {
    return new CallOptions(timeout, Optional.empty(), 1, Headers.NONE);
  }

  /**
   * Returns a copy with the given idempotency key. A deduplicated service handles only one of all
   * requests that have the same routing key and the same idempotency key. A call that uses the key
   * for another request fails with {@code INVALID}, and has no effect.
   */
  public CallOptions idempotencyKey(String name) {
    return new CallOptions(timeout, Optional.of(name), priority, headers);
  }

  /** Returns a copy with the given priority, from 0 (highest) to 3. Default: 1. */
  public CallOptions priority(int newPriority) {
    return new CallOptions(timeout, idempotencyKey, newPriority, headers);
  }

  /**
   * Returns options with the given timeout, priority 1 and no idempotency key.
   *
   * @param timeout a number and a unit, such as {@code 500ms}, {@code 90s}, {@code 5m} or {@code
   *     1h}
   * @throws IllegalArgumentException if the timeout is malformed or out of range
   */
  public static CallOptions timeout(String timeout) {
    return timeout(
        DurationText.parse(timeout)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "timeout must be a duration "
                        + DurationText.EXAMPLES
                        + ", not '"
                        + timeout
                        + "'")));
  }

  /** Returns a copy with the given headers. */
  public CallOptions headers(Headers newHeaders) {
    return new CallOptions(timeout, idempotencyKey, priority, newHeaders);
  }
}
