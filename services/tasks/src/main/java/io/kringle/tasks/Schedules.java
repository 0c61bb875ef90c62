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
 * Manages schedules, which enqueue recurring tasks: at most one per occurrence, and never early.
 *
 * <p>Methods are called within steps of the node. Each callback runs once, in a later step.
 */
public interface Schedules {
  /** Creates or replaces a schedule; {@code INVALID} if the times are malformed or never occur. */
  void put(
      String queue,
      String name,
      Schedule schedule,
      Bytes body,
      TaskOptions options,
      Consumer<Result<ScheduleStatus>> done);

  void find(String queue, String name, Consumer<Result<Optional<ScheduleStatus>>> done);

  /** Lists the schedules of a queue, sorted by name. */
  void list(String queue, Consumer<Result<List<ScheduleStatus>>> done);

  /** Pauses or resumes a schedule; false if it does not exist. */
  void pause(String queue, String name, boolean pauses, Consumer<Result<Boolean>> done);

  /** Removes a schedule; false if it does not exist. */
  void remove(String queue, String name, Consumer<Result<Boolean>> done);
}
