package io.kringle;

import java.time.Instant;
import java.util.Optional;

/**
 * Reports when a recurring task is next enqueued, and what has been enqueued so far.
 *
 * @param times the {@link Schedule#times} of the schedule
 * @param next the time of the next occurrence; empty if there is none
 * @param last the latest occurrence for which a task was enqueued
 * @param lastTask the id of that task
 * @param added the number of tasks enqueued so far
 * @param skipped the number of occurrences that were skipped because they were missed, had expired,
 *     or overlapped the previous task
 * @param reason a human-readable reason why the schedule is not enqueuing a task now
 * @param token the name and id of the access token that has put the schedule, as in {@code shop
 *     (1a2b…)}. The schedule goes on if that token is revoked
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
    String reason,
    Optional<String> token) {}
