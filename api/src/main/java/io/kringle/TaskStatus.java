package io.kringle;

import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * What is known of a task.
 *
 * @param attempt the last one that has begun; 0 if none has
 * @param maxAttempts how many there may be
 * @param reason what the task waits for, or why its last attempt failed, in words; may be empty.
 *     For an exception: its class and message, and those of its root cause
 * @param output what the handler has returned: bytes as they were, all else as JSON
 * @param body the task itself, encoded likewise. Present for a waiting, running or dead task from
 *     {@link KringleQueue#find}; never in a list
 */
public record TaskStatus(
    String id,
    TaskState state,
    int attempt,
    int maxAttempts,
    String reason,
    Optional<byte[]> output,
    Optional<byte[]> body) {
  /** Returns the output as text. */
  public Optional<String> result() {
    return output.map(bytes -> new String(bytes, StandardCharsets.UTF_8));
  }
}
