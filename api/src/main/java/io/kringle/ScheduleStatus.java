package io.kringle;

import java.time.Instant;
import java.util.Optional;

/**
 * A schedule of a queue, and what came of it.
 *
 * @param times as of {@link Schedule}
 * @param next when the next task is added; empty: never
 * @param last for which time a task was added last
 * @param lastTask the id of that
 * @param added how many tasks have been added
 * @param skipped how many times were left out: missed, expired, or while the task before had no
 *     outcome
 * @param reason it adds no task now, in words
 */
public record ScheduleStatus(
    String name,
    String times,
    boolean isPaused,
    Optional<Instant> next,
    Optional<Instant> last,
    Optional<String> lastTask,
    long added,
    long skipped,
    String reason) {}
