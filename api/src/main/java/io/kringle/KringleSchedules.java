package io.kringle;

import java.util.List;
import java.util.Optional;

/**
 * Manages the recurring tasks of a queue. A schedule enqueues a task at recurring times. Schedules
 * are replicated in the ring, and keep running no matter which node leaves.
 *
 * <pre>{@code
 * KringleSchedules<String> schedules = node.tasks().queue("reports", String.class).schedules();
 * schedules.put("nightly", Schedule.cron("0 3 * * *", "Europe/Berlin"), "sales").await();
 * schedules.put("frequent", Schedule.every(Duration.ofMinutes(15)), "stock").await();
 * }</pre>
 *
 * <p><b>Guarantees.</b> Each occurrence of a schedule enqueues at most one task, and never early.
 * Occurrences are skipped only as described in {@link Schedule}. Wall-clock times are those of the
 * node that leads the schedule; if that node's clock is set back, the schedule continues when the
 * clock reaches the next occurrence again.
 *
 * <p>A queue can have up to 4 000 schedules. A schedule's name is 1 to 1 024 bytes of UTF-8.
 *
 * @param <T> the type of the tasks
 */
public interface KringleSchedules<T> {
  /**
   * Creates or replaces a schedule whose tasks have the {@linkplain TaskOptions#DEFAULT default
   * options}.
   */
  default KringleFuture<ScheduleStatus> put(String name, Schedule schedule, T task) {
    return put(name, schedule, task, TaskOptions.DEFAULT);
  }

  /**
   * Creates or replaces a schedule. If its {@link Schedule#times} are unchanged, the schedule keeps
   * its position.
   *
   * @param options the options of each task; must not have a delay, a start time, a unique key or a
   *     lane
   * @return the status of the schedule; fails with {@code INVALID} if the times are malformed or
   *     never occur
   */
  KringleFuture<ScheduleStatus> put(String name, Schedule schedule, T task, TaskOptions options);

  /** Returns the status of a schedule, or empty if no schedule has this name. */
  KringleFuture<Optional<ScheduleStatus>> find(String name);

  /** Returns all schedules of the queue, sorted by name. */
  KringleFuture<List<ScheduleStatus>> list();

  /**
   * Pauses a schedule, which enqueues no tasks until it is resumed. Returns false if the schedule
   * does not exist.
   */
  KringleFuture<Boolean> pause(String name);

  /** Resumes a schedule from its next occurrence. Returns false if the schedule does not exist. */
  KringleFuture<Boolean> resume(String name);

  /**
   * Removes a schedule. Tasks that it has already enqueued are kept. Returns false if the schedule
   * does not exist.
   */
  KringleFuture<Boolean> remove(String name);
}
