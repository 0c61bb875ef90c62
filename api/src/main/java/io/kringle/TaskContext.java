package io.kringle;

import java.time.Instant;
import java.util.Optional;

/**
 * One attempt at a task, as its handler is told of it.
 *
 * @param key of the task: the same for all of its attempts, and that of no other. Where an effect
 *     must happen once, it carries this key: an attempt that was cut off may have had the effect
 *     before
 * @param attempt 1 for the first
 * @param maxAttempts after so many that failed the task is dead
 * @param time for which the task was meant: that of its schedule, or {@link TaskOptions#at}
 */
public record TaskContext(
    String queue, String key, int attempt, int maxAttempts, Optional<Instant> time) {}
