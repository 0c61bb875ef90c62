package io.kringle.pubsub;

import io.kringle.Headers;
import io.kringle.common.Ranges;

/**
 * A consumer's delivery attempts for an unacknowledged message.
 *
 * @param key its ordering key; empty if it has none
 * @param error the reason for the last failure; empty if that is unknown
 */
public record Attempts(long sequence, String key, int failures, String error) {
  private static final int MAX_ERROR_LENGTH = 500;

  public Attempts {
    Ranges.number("a message", sequence);
    key = Ranges.cut(key, Headers.MAX_ORDERING_KEY_BYTES);
    Ranges.count("failures", failures);
    error = Ranges.cut(error, MAX_ERROR_LENGTH);
  }
}
