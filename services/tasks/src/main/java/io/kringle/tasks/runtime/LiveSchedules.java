package io.kringle.tasks.runtime;

import io.kringle.KringleFuture;
import io.kringle.KringleSchedules;
import io.kringle.Schedule;
import io.kringle.ScheduleStatus;
import io.kringle.TaskOptions;
import io.kringle.common.Bytes;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.json.PayloadType;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Implements the public API for the recurring tasks of one queue. */
record LiveSchedules<T>(CallQueue calls, String queue, PayloadType<T> types)
    implements KringleSchedules<T> {

  @Override
  public KringleFuture<ScheduleStatus> put(
      String name, Schedule schedule, T task, TaskOptions options) {
    return calls.validating(
        () -> {
          Objects.requireNonNull(name, "the name is null");
          Objects.requireNonNull(schedule, "the schedule is null");
          Objects.requireNonNull(options, "the options are null");
          Bytes body = Bytes.of(types.write(Objects.requireNonNull(task, "the task is null")));
          return calls.ask(
              (stack, done) ->
                  TasksLayer.tasks(stack)
                      .schedules()
                      .put(queue, name, schedule, body, options, done));
        });
  }

  @Override
  public KringleFuture<Optional<ScheduleStatus>> find(String name) {
    Objects.requireNonNull(name, "the name is null");
    return calls.ask((stack, done) -> TasksLayer.tasks(stack).schedules().find(queue, name, done));
  }

  @Override
  public KringleFuture<List<ScheduleStatus>> list() {
    return calls.ask((stack, done) -> TasksLayer.tasks(stack).schedules().list(queue, done));
  }

  @Override
  public KringleFuture<Boolean> pause(String name) {
    return pause(name, true);
  }

  @Override
  public KringleFuture<Boolean> resume(String name) {
    return pause(name, false);
  }

  private KringleFuture<Boolean> pause(String name, boolean pauses) {
    Objects.requireNonNull(name, "the name is null");
    return calls.ask(
        (stack, done) -> TasksLayer.tasks(stack).schedules().pause(queue, name, pauses, done));
  }

  @Override
  public KringleFuture<Boolean> remove(String name) {
    Objects.requireNonNull(name, "the name is null");
    return calls.ask(
        (stack, done) -> TasksLayer.tasks(stack).schedules().remove(queue, name, done));
  }
}
