package io.kringle.tasks.protocol;

import io.kringle.Schedule;
import io.kringle.ScheduleStatus;
import io.kringle.TaskOptions;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Message;
import io.kringle.tasks.messages.ScheduleMessage;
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
 * <p>Methods are called within steps of the node, with valid names. Each callback runs once, in a
 * later step.
 */
public record RingSchedules(PartitionClient requests, String queue) {

  /** Creates or replaces a schedule; {@code INVALID} if the times are malformed or never occur. */
  public void put(
      String name,
      Schedule schedule,
      Bytes body,
      TaskOptions options,
      Consumer<Result<ScheduleStatus>> done) {
    Optional<Failure> invalid = Producer.checkSize(body).or(() -> check(schedule, options));
    if (invalid.isPresent()) {
      requests.later(done, Result.failed(invalid.get()));
      return;
    }
    TaskMessage.NewTask task = Producer.task(body, options);
    send(
        new ScheduleMessage.PutSchedule(
            queue, name, schedule.times(), schedule.missed(), schedule.overlaps(), task),
        page -> status(page.schedules().get(0)),
        done);
  }

  private static Optional<Failure> check(Schedule schedule, TaskOptions options) {
    boolean hasTime = options.at().isPresent() || !options.delay().equals(Duration.ZERO);
    return hasTime || options.unique().isPresent() || options.lane().isPresent()
        ? Optional.of(Failure.of(Failure.Kind.INVALID, ScheduleMessage.NOT_REPEATABLE))
        : Recurrence.parse(schedule.times()).fold(valid -> Optional.empty(), Optional::of);
  }

  private <R extends Message, T> void send(
      LeaderRequest<R> request, Function<R, T> value, Consumer<Result<T>> done) {
    requests.request(queue, 0, request, result -> done.accept(result.map(value)));
  }

  private static ScheduleStatus status(ScheduleMessage.ScheduleInfo known) {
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

  public void find(String name, Consumer<Result<Optional<ScheduleStatus>>> done) {
    send(
        new ScheduleMessage.FindSchedule(queue, name),
        page -> page.schedules().stream().findFirst().map(RingSchedules::status),
        done);
  }

  /** Lists the schedules of a queue, sorted by name. */
  public void list(Consumer<Result<List<ScheduleStatus>>> done) {
    list(new ArrayList<>(), done);
  }

  private void list(List<ScheduleStatus> listed, Consumer<Result<List<ScheduleStatus>>> done) {
    String after = listed.isEmpty() ? "" : listed.get(listed.size() - 1).name();
    send(
        new ScheduleMessage.ListSchedules(queue, after),
        page -> page.schedules().stream().map(RingSchedules::status).toList(),
        result -> {
          if (result instanceof Result.Ok<List<ScheduleStatus>> ok && !ok.value().isEmpty()) {
            listed.addAll(ok.value());
            list(listed, done);
          } else {
            done.accept(result.map(last -> List.copyOf(listed)));
          }
        });
  }

  /** Pauses or resumes a schedule; false if it does not exist. */
  public void pause(String name, boolean pauses, Consumer<Result<Boolean>> done) {
    send(
        new ScheduleMessage.UpdateSchedule(queue, name, false, pauses),
        TaskMessage.Ack::isApplied,
        done);
  }

  /** Removes a schedule; false if it does not exist. */
  public void remove(String name, Consumer<Result<Boolean>> done) {
    send(
        new ScheduleMessage.UpdateSchedule(queue, name, true, false),
        TaskMessage.Ack::isApplied,
        done);
  }
}
