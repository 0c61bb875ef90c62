package io.kringle.tasks.protocol;

import io.kringle.Names;
import io.kringle.Schedule;
import io.kringle.ScheduleStatus;
import io.kringle.TaskOptions;
import io.kringle.replication.collection.CollectionContext;
import io.kringle.ring.Bytes;
import io.kringle.ring.Failure;
import io.kringle.ring.Result;
import io.kringle.tasks.Schedules;
import io.kringle.tasks.TaskQueues;
import io.kringle.tasks.internal.Partitions;
import io.kringle.tasks.internal.Recurrence;
import io.kringle.tasks.internal.origin.PartitionClient;
import io.kringle.tasks.internal.origin.Producer;
import io.kringle.tasks.messages.TaskMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Implements {@link Schedules} by requests to a queue's first partition, which stores them. */
final class RingSchedules implements Schedules {
  private final CollectionContext node;
  private final PartitionClient requests;

  RingSchedules(CollectionContext node, PartitionClient requests) {
    this.node = node;
    this.requests = requests;
  }

  @Override
  public void put(
      String queue,
      String name,
      Schedule schedule,
      Bytes body,
      TaskOptions options,
      Consumer<Result<ScheduleStatus>> done) {
    Result<TaskMessage> request = request(queue, name, schedule, body, options);
    if (request instanceof Result.Ok<TaskMessage> ok) {
      requests.request(
          queue,
          0,
          ok.value(),
          TaskMessage.SchedulePage.class,
          result -> done.accept(result.map(found -> status(name, found.schedules().get(0)))));
    } else {
      later(done, request.map(none -> status(name, NONE)));
    }
  }

  private static final TaskMessage.ScheduleInfo NONE =
      new TaskMessage.ScheduleInfo("", "", false, 0, 0, "", 0, 0, "");

  private static Result<TaskMessage> request(
      String queue, String name, Schedule schedule, Bytes body, TaskOptions options) {
    if (body.size() > TaskQueues.MAX_BODY_BYTES) {
      return Result.failed(
          Failure.Kind.TOO_LARGE,
          "a task has " + body.size() + " bytes, more than " + TaskQueues.MAX_BODY_BYTES);
    }
    boolean saysWhen = options.at().isPresent() || !options.delay().equals(Duration.ZERO);
    if (saysWhen || options.unique().isPresent() || options.lane().isPresent()) {
      return invalid(
          "the tasks of a schedule have no time of their own, no unique key and no lane");
    }
    return checked(queue, name)
        .then(good -> Recurrence.parse(schedule.times()))
        .map(
            good ->
                new TaskMessage.PutSchedule(
                    queue,
                    name,
                    schedule.times(),
                    schedule.missed(),
                    schedule.overlaps(),
                    Producer.task(body, options)));
  }

  private static <T> Result<T> invalid(String reason) {
    return Result.failed(Failure.Kind.INVALID, reason);
  }

  private static Result<String> checked(String queue, String name) {
    return Names.validate(queue)
        .<Result<String>>map(reason -> invalid("the name of a queue " + reason))
        .or(() -> Names.validate(name).map(reason -> invalid("the name of a schedule " + reason)))
        .orElseGet(() -> Result.ok(name));
  }

  private <T> void later(Consumer<Result<T>> done, Result<T> result) {
    node.world().after(Duration.ZERO, () -> done.accept(result));
  }

  private static ScheduleStatus status(String name, TaskMessage.ScheduleInfo known) {
    return new ScheduleStatus(
        name,
        known.times(),
        known.isPaused(),
        time(known.next()),
        time(known.last()),
        Optional.of(known.lastTask())
            .filter(task -> !task.isEmpty())
            .map(task -> Partitions.externalId(0, task)),
        known.added(),
        known.skipped(),
        known.reason());
  }

  private static Optional<Instant> time(long millis) {
    return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
  }

  @Override
  public void find(String queue, String name, Consumer<Result<Optional<ScheduleStatus>>> done) {
    if (checked(queue, name) instanceof Result.Failed<String> invalid) {
      later(done, Result.failed(invalid.failure()));
      return;
    }
    requests.request(
        queue,
        0,
        new TaskMessage.FindSchedule(name),
        TaskMessage.SchedulePage.class,
        result ->
            done.accept(
                result.map(
                    found ->
                        found.schedules().stream().findFirst().map(one -> status(name, one)))));
  }

  @Override
  public void list(String queue, Consumer<Result<List<ScheduleStatus>>> done) {
    if (checked(queue, queue) instanceof Result.Failed<String> invalid) {
      later(done, Result.failed(invalid.failure()));
      return;
    }
    list(queue, new ArrayList<>(), done);
  }

  private void list(
      String queue, List<ScheduleStatus> listed, Consumer<Result<List<ScheduleStatus>>> done) {
    String after = listed.isEmpty() ? "" : listed.get(listed.size() - 1).name();
    requests.request(
        queue,
        0,
        new TaskMessage.ListSchedules(after),
        TaskMessage.SchedulePage.class,
        result -> {
          if (result instanceof Result.Ok<TaskMessage.SchedulePage> ok
              && !ok.value().schedules().isEmpty()) {
            ok.value().schedules().forEach(each -> listed.add(status(each.name(), each)));
            list(queue, listed, done);
          } else {
            done.accept(result.map(last -> List.copyOf(listed)));
          }
        });
  }

  @Override
  public void pause(String queue, String name, boolean pauses, Consumer<Result<Boolean>> done) {
    manage(queue, name, new TaskMessage.UpdateSchedule(name, false, pauses), done);
  }

  @Override
  public void remove(String queue, String name, Consumer<Result<Boolean>> done) {
    manage(queue, name, new TaskMessage.UpdateSchedule(name, true, false), done);
  }

  private void manage(
      String queue, String name, TaskMessage request, Consumer<Result<Boolean>> done) {
    if (checked(queue, name) instanceof Result.Failed<String> invalid) {
      later(done, Result.failed(invalid.failure()));
      return;
    }
    requests.request(
        queue,
        0,
        request,
        TaskMessage.Ack.class,
        result -> done.accept(result.map(TaskMessage.Ack::isApplied)));
  }
}
