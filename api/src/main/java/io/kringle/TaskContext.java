package io.kringle;

import java.time.Instant;
import java.util.Optional;

/**
 * Tells a task's handler about the current attempt to run the task.
 *
 * @param key a unique key of the task, which is the same for all its attempts. Use it as the
 *     idempotency key of any effect that must happen once, because an interrupted attempt may
 *     already have had the effect
 * @param attempt the number of this attempt, starting at 1
 * @param maxAttempts the number of failed attempts after which the task is dead
 * @param time the time for which the task was scheduled, by a schedule or by {@link TaskOptions#at}
 */
public record TaskContext(
    String queue, String key, int attempt, int maxAttempts, Optional<Instant> time) {}
