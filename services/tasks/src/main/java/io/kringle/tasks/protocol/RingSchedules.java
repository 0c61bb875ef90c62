package io.kringle.tasks.protocol;

import io.kringle.Names;
import io.kringle.Schedule;
import io.kringle.ScheduleStatus;
import io.kringle.TaskOptions;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.ServiceHost;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.origin.PartitionClient;
import io.kringle.tasks.protocol.origin.Producer;
import io.kringle.tasks.protocol.support.Partitions;
import io.kringle.tasks.protocol.support.Recurrence;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Manages schedules, which enqueue recurring tasks: at most one per occurrence, and never early.
 * The first partition of a queue stores its schedules.
 *
 * <p>Methods are called within steps of the node. Each callback runs once, in a later step.
 */
public final class RingSchedules {
  private final ServiceHost node;
  private final PartitionClient requests;

  RingSchedules(ServiceHost node, PartitionClient requests) {
    this.node = node;
    this.requests = requests;
  }

  /** Creates or replaces a schedule; {@code INVALID} if the times are malformed or never occur. */
  public void put(
      String queue,
      String name,
      Schedule schedule,
      Bytes body,
      TaskOptions options,
      Consumer<Result<ScheduleStatus>> done) {
    send(
        queue,
        request(queue, name, schedule, body, options),
        page -> status(page.schedules().get(0)),
        done);
  }

  private static Result<TaskMessage.PutSchedule> request(
      String queue, String name, Schedule schedule, Bytes body, TaskOptions options) {
    Optional<Failure> tooLarge = Producer.checkSize(body);
    if (tooLarge.isPresent()) {
      return Result.failed(tooLarge.get());
    }
    boolean hasTime = options.at().isPresent() || !options.delay().equals(Duration.ZERO);
    if (hasTime || options.unique().isPresent() || options.lane().isPresent()) {
      return invalid(TaskMessage.NOT_REPEATABLE);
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

  /** Sends a valid request to the first partition, or reports an invalid one in a later step. */
  private <Q extends LeaderRequest<R>, R extends TaskMessage, T> void send(
      String queue, Result<Q> request, Function<R, T> value, Consumer<Result<T>> done) {
    if (request instanceof Result.Ok<Q> ok) {
      requests.request(queue, 0, ok.value(), result -> done.accept(result.map(value)));
    } else if (request instanceof Result.Failed<Q> failed) {
      node.world().after(Duration.ZERO, () -> done.accept(Result.failed(failed.failure())));
    }
  }

  private static ScheduleStatus status(TaskMessage.ScheduleInfo known) {
    return new ScheduleStatus(
        known.name(),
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

  public void find(String queue, String name, Consumer<Result<Optional<ScheduleStatus>>> done) {
    send(
        queue,
        checked(queue, name).map(TaskMessage.FindSchedule::new),
        page -> page.schedules().stream().findFirst().map(RingSchedules::status),
        done);
  }

  /** Lists the schedules of a queue, sorted by name. */
  public void list(String queue, Consumer<Result<List<ScheduleStatus>>> done) {
    list(queue, new ArrayList<>(), done);
  }

  private void list(
      String queue, List<ScheduleStatus> listed, Consumer<Result<List<ScheduleStatus>>> done) {
    String after = listed.isEmpty() ? "" : listed.get(listed.size() - 1).name();
    send(
        queue,
        checked(queue, queue).map(valid -> new TaskMessage.ListSchedules(after)),
        page -> page.schedules().stream().map(RingSchedules::status).toList(),
        result -> {
          if (result instanceof Result.Ok<List<ScheduleStatus>> ok && !ok.value().isEmpty()) {
            listed.addAll(ok.value());
            list(queue, listed, done);
          } else {
            done.accept(result.map(last -> List.copyOf(listed)));
          }
        });
  }

  /** Pauses or resumes a schedule; false if it does not exist. */
  public void pause(String queue, String name, boolean pauses, Consumer<Result<Boolean>> done) {
    update(queue, name, false, pauses, done);
  }

  /** Removes a schedule; false if it does not exist. */
  public void remove(String queue, String name, Consumer<Result<Boolean>> done) {
    update(queue, name, true, false, done);
  }

  private void update(
      String queue, String name, boolean ends, boolean pauses, Consumer<Result<Boolean>> done) {
    send(
        queue,
        checked(queue, name).map(valid -> new TaskMessage.UpdateSchedule(name, ends, pauses)),
        TaskMessage.Ack::isApplied,
        done);
  }
}
