package io.kringle.tasks.runtime;

import io.kringle.Headers;
import io.kringle.KringleFuture;
import io.kringle.KringleSchedules;
import io.kringle.Schedule;
import io.kringle.ScheduleStatus;
import io.kringle.TaskOptions;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Envelope;
import io.kringle.tasks.protocol.RingSchedules;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Implements the public API for the recurring tasks of one queue. */
record LiveSchedules<T>(LiveQueue<T> queue) implements KringleSchedules<T> {

  @Override
  public KringleFuture<ScheduleStatus> put(
      String name, Schedule schedule, T task, TaskOptions options) {
    Objects.requireNonNull(schedule, "the schedule is null");
    Objects.requireNonNull(options, "the options are null");
    Objects.requireNonNull(task, "the task is null");
    return queue
        .calls()
        .validating(() -> {
          Bytes payload = Bytes.of(queue.types().write(task));
          Headers headers = queue.calls().tracing().create(queue.name(), options.headers());
          Bytes body = Envelope.seal(headers.inNewTrace(), payload);
          return ask(name, (all, done) -> all.put(name, schedule, body, options, done));
        });
  }

  @Override
  public KringleFuture<Optional<ScheduleStatus>> find(String name) {
    return CallQueue.harmless(ask(name, (all, done) -> all.find(name, done)));
  }

  @Override
  public KringleFuture<List<ScheduleStatus>> list() {
    return CallQueue.harmless(queue.ask((tasks, done) -> tasks.schedules(queue.name()).list(done)));
  }

  @Override
  public KringleFuture<Boolean> pause(String name) {
    return ask(name, (all, done) -> all.pause(name, true, done));
  }

  @Override
  public KringleFuture<Boolean> resume(String name) {
    return ask(name, (all, done) -> all.pause(name, false, done));
  }

  @Override
  public KringleFuture<Boolean> remove(String name) {
    return ask(name, (all, done) -> all.remove(name, done));
  }

  private <R> KringleFuture<R> ask(
      String name, BiConsumer<RingSchedules, Consumer<Result<R>>> operation) {
    return queue
        .calls()
        .validating(() -> {
          LiveQueue.checkName("schedule", Objects.requireNonNull(name, "the name is null"));
          return queue.ask((tasks, done) -> operation.accept(tasks.schedules(queue.name()), done));
        });
  }
}
