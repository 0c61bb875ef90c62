package io.kringle;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The schedules of a queue: each adds a task to it again and again. They belong to the ring, and go
 * on whichever node leaves.
 *
 * <p><b>Promise.</b> For each time of a schedule there is at most one task, and none before its
 * time. A time is left out only as {@link Schedule} says. Times of day are those of the node that
 * leads the schedule: if its clock is set back, the schedule goes on when that reaches the next
 * time again.
 *
 * <p>A queue has up to 4 000 schedules. The name of one has 1 to 1 024 bytes of UTF-8.
 *
 * @param <T> the type of tasks
 */
public interface KringleSchedules<T> {
  /** Defines a schedule whose tasks are run as {@link TaskOptions#DEFAULT} says. */
  default CompletionStage<ScheduleStatus> put(String name, Schedule schedule, T task) {
    return put(name, schedule, task, TaskOptions.DEFAULT);
  }

  /**
   * Defines a schedule, or changes it. One with the same times goes on where it was.
   *
   * @param options of each task; without delay, time and unique key
   * @return fails with {@code INVALID} if there are no such times
   */
  CompletionStage<ScheduleStatus> put(String name, Schedule schedule, T task, TaskOptions options);

  /** Returns a schedule; empty if there is none of this name. */
  CompletionStage<Optional<ScheduleStatus>> find(String name);

  /** Returns all schedules of the queue by their names. */
  CompletionStage<List<ScheduleStatus>> list();

  /** Has a schedule add no tasks until it is resumed. Returns false if there is none. */
  CompletionStage<Boolean> pause(String name);

  /** Has a schedule go on with the next time. Returns false if there is none. */
  CompletionStage<Boolean> resume(String name);

  /** Ends a schedule; tasks that it has added stay. Returns false if there is none. */
  CompletionStage<Boolean> remove(String name);
}
