package io.kringle.tasks.protocol.origin;

import io.kringle.EnqueuedTask;
import io.kringle.KringleQueue;
import io.kringle.TaskOptions;
import io.kringle.TaskRequest;
import io.kringle.common.Bytes;
import io.kringle.common.Callbacks;
import io.kringle.common.Failure;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import io.kringle.node.spi.Envelope;
import io.kringle.replication.OutboxPosition;
import io.kringle.ring.UnknownFields;
import io.kringle.tasks.messages.QueueItem;
import io.kringle.tasks.messages.TaskMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Sends this node's new tasks to their queues. At most {@link #MAX_IN_FLIGHT} tasks are
 * unacknowledged.
 */
public final class Producer {
  private static final int MAX_IN_FLIGHT = 65_536;
  private static final int MAX_IDLE_PRODUCERS = 1_024;

  /** Partitions count whole milliseconds, and no task may start a fraction of one early. */
  private static final Duration ROUNDING_UP = Duration.ofMillis(1).minusNanos(1);

  private final PartitionClient requests;
  private final Map<String, QueueProducer> producers = new HashMap<>();
  private int inFlight;

  public Producer(PartitionClient requests) {
    this.requests = requests;
  }

  /** Adds a task; the caller has checked the name. */
  public void add(
      String queue,
      Bytes body,
      TaskOptions options,
      Optional<OutboxPosition> position,
      Consumer<Result<EnqueuedTask>> done) {
    if (hasCapacity(1, done)) {
      submit(queue, body, options, position, Optional.empty(), new Submission(), done);
    }
  }

  /** Adds tasks in order; the caller has checked the name. A task that is too large fails alone. */
  public void addAll(
      String queue,
      List<TaskRequest<Bytes>> tasks,
      Optional<RequestKey> key,
      Consumer<Result<List<Result<EnqueuedTask>>>> done) {
    if (tasks.isEmpty()) {
      requests.later(done, Result.ok(List.of()));
    } else if (hasCapacity(tasks.size(), done)) {
      Submission submission = new Submission();
      Callbacks.<Integer, Result<EnqueuedTask>>gather(
          IntStream.range(0, tasks.size()).boxed().toList(),
          (index, added) ->
              submit(
                  queue,
                  tasks.get(index).task(),
                  tasks.get(index).options(),
                  Optional.empty(),
                  key.map(whole -> whole.part(index)),
                  submission,
                  added),
          results -> done.accept(Result.ok(results)));
    }
  }

  public static Optional<Failure> checkSize(Bytes body) {
    return Envelope.payloadSize(body) <= KringleQueue.MAX_TASK_BYTES
        ? Optional.empty()
        : Optional.of(
            Failure.of(
                Failure.Kind.TOO_LARGE,
                "the task has "
                    + Envelope.payloadSize(body)
                    + " bytes; the maximum is "
                    + KringleQueue.MAX_TASK_BYTES));
  }

  /** Fails the call if its tasks would exceed the maximum. */
  private <T> boolean hasCapacity(int count, Consumer<Result<T>> done) {
    if (inFlight + count <= MAX_IN_FLIGHT) {
      return true;
    }
    String reason = MAX_IN_FLIGHT + " tasks are already being enqueued by this node; retry later";
    requests.later(done, Result.failed(Failure.Kind.OVERLOADED, reason));
    return false;
  }

  private void submit(
      String queue,
      Bytes body,
      TaskOptions options,
      Optional<OutboxPosition> position,
      Optional<RequestKey> key,
      Submission submission,
      Consumer<Result<EnqueuedTask>> done) {
    Optional<Failure> tooLarge = checkSize(body);
    if (tooLarge.isPresent()) {
      requests.later(done, Result.failed(tooLarge.get()));
      return;
    }
    inFlight++;
    TaskMessage.NewTask task = task(body, options);
    Consumer<Result<EnqueuedTask>> ended =
        result -> {
          inFlight--;
          done.accept(result);
        };
    if (producers.size() > MAX_IDLE_PRODUCERS) {
      producers.values().removeIf(QueueProducer::isIdle);
    }
    producers
        .computeIfAbsent(queue, none -> new QueueProducer(requests, queue))
        .add(new QueueProducer.Pending(task, position, key, submission, ended));
  }

  public static TaskMessage.NewTask task(Bytes body, TaskOptions options) {
    return new TaskMessage.NewTask(
        body,
        options.unique(),
        options.tenant(),
        options.priority(),
        options.maxAttempts(),
        options.delay().plus(ROUNDING_UP).toMillis(),
        options.at().map(time -> time.plus(ROUNDING_UP).toEpochMilli()).orElse(0L),
        options.expireAfter().map(time -> Math.max(1, time.toMillis())).orElse(0L),
        options.timeout().toMillis(),
        options.lane().orElse(""),
        options.retryPolicy().map(QueueItem.Retries::of),
        UnknownFields.NONE);
  }
}
