package io.kringle;

import java.util.Optional;

/**
 * The result for one key of a batch operation: either a value or a failure.
 *
 * @param key the key
 * @param value the result; empty if the operation failed for this key
 * @param failure the failure; empty if the operation succeeded for this key
 */
public record KeyResult<T>(String key, Optional<T> value, Optional<KringleException> failure) {

  /** Checks that exactly one of value and failure is present. */
  public KeyResult {
    if (value.isPresent() == failure.isPresent()) {
      throw new IllegalArgumentException(
          "the result for " + key + " must have either a value or a failure");
    }
  }

  /**
   * Returns the value.
   *
   * @throws KringleException if the operation failed for this key
   */
  public T get() {
    return value.orElseThrow(failure::orElseThrow);
  }
}
