package io.kringle.tasks.protocol;

import io.kringle.Schedule;
import io.kringle.ScheduleStatus;
import io.kringle.TaskOptions;
import io.kringle.common.Async;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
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
    send(new ScheduleMessage.PutSchedule(
            queue, name, schedule.times(), schedule.missed(), schedule.overlaps(), task))
        .map(page -> status(page.schedules().get(0)))
        .start(done);
  }

  private static Optional<Failure> check(Schedule schedule, TaskOptions options) {
    boolean hasTime = options.at().isPresent() || !options.delay().equals(Duration.ZERO);
    return hasTime || options.unique().isPresent() || options.lane().isPresent()
        ? Optional.of(Failure.of(Failure.Kind.INVALID, ScheduleMessage.NOT_REPEATABLE))
        : Recurrence.parse(schedule.times()).fold(valid -> Optional.empty(), Optional::of);
  }

  private <R extends Message> Async<R> send(LeaderRequest<R> request) {
    return requests.request(queue, 0, request);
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
        known.reason(),
        Optional.of(known.token()).filter(label -> !label.equals(FairShare.ANONYMOUS)));
  }

  private static Optional<Instant> time(long millis) {
    return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
  }

  public void find(String name, Consumer<Result<Optional<ScheduleStatus>>> done) {
    send(new ScheduleMessage.FindSchedule(queue, name))
        .map(page -> page.schedules().stream().findFirst().map(RingSchedules::status))
        .start(done);
  }

  /** Lists the schedules of a queue, sorted by name. */
  public void list(Consumer<Result<List<ScheduleStatus>>> done) {
    listAfter(new ArrayList<>()).start(done);
  }

  private Async<List<ScheduleStatus>> listAfter(List<ScheduleStatus> listed) {
    String after = listed.isEmpty() ? "" : listed.getLast().name();
    return send(new ScheduleMessage.ListSchedules(queue, after))
        .then(page -> {
          page.schedules().forEach(each -> listed.add(status(each)));
          return page.schedules().isEmpty() ? Async.of(List.copyOf(listed)) : listAfter(listed);
        });
  }

  /** Pauses or resumes a schedule; false if it does not exist. */
  public void pause(String name, boolean pauses, Consumer<Result<Boolean>> done) {
    send(new ScheduleMessage.UpdateSchedule(queue, name, false, pauses))
        .map(TaskMessage.Ack::isApplied)
        .start(done);
  }

  /** Removes a schedule; false if it does not exist. */
  public void remove(String name, Consumer<Result<Boolean>> done) {
    send(new ScheduleMessage.UpdateSchedule(queue, name, true, false))
        .map(TaskMessage.Ack::isApplied)
        .start(done);
  }
}
