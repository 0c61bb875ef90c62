package io.kringle.tasks;

import io.kringle.Schedule;
import io.kringle.ScheduleStatus;
import io.kringle.TaskOptions;
import io.kringle.ring.Bytes;
import io.kringle.ring.Result;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Schedules, which add tasks to queues again and again. Each has at most one task for each of its
 * times, and none before.
 *
 * <p>Called within steps of the node; callbacks come in a later step, exactly once.
 */
public interface Schedules {
  /**
   * Defines a schedule, or changes it.
   *
   * @param done the schedule, when a majority has it; {@code INVALID} if there are no such times
   */
  void put(
      String queue,
      String name,
      Schedule schedule,
      Bytes body,
      TaskOptions options,
      Consumer<Result<ScheduleStatus>> done);

  /** Finds a schedule; empty if there is none. */
  void find(String queue, String name, Consumer<Result<Optional<ScheduleStatus>>> done);

  /** Finds all of a queue, by their names. */
  void list(String queue, Consumer<Result<List<ScheduleStatus>>> done);

  /** Has a schedule pause or go on; false if there is none. */
  void pause(String queue, String name, boolean pauses, Consumer<Result<Boolean>> done);

  /** Ends a schedule; false if there is none. */
  void remove(String queue, String name, Consumer<Result<Boolean>> done);
}
