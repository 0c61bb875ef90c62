package io.kringle.tasks.protocol.origin;

import io.kringle.EnqueuedTask;
import io.kringle.KringleQueue;
import io.kringle.TaskOptions;
import io.kringle.TaskRequest;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.service.ServiceHost;
import io.kringle.ring.UnknownFields;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Sends this node's new tasks to their queues. At most {@link #MAX_IN_FLIGHT} tasks are
 * unacknowledged.
 */
public final class Producer {
  private static final int MAX_IN_FLIGHT = 65_536;
  private static final int MAX_IDLE_PRODUCERS = 1_024;

  /** Partitions count whole milliseconds, and no task may start a fraction of one early. */
  private static final Duration ROUNDING_UP = Duration.ofMillis(1).minusNanos(1);

  private final ServiceHost node;
  private final PartitionClient requests;
  private final Map<String, QueueProducer> producers = new HashMap<>();
  private int inFlight;

  public Producer(ServiceHost node, PartitionClient requests) {
    this.node = node;
    this.requests = requests;
  }

  /** Adds a task; the caller has checked the name and the size. */
  public void add(
      String queue, Bytes body, TaskOptions options, Consumer<Result<EnqueuedTask>> done) {
    if (hasCapacity(1, done)) {
      submit(queue, body, options, new Submission(), done);
    }
  }

  /** Adds tasks in order; the caller has checked the name. A task that is too large fails alone. */
  public void addAll(
      String queue,
      List<TaskRequest<Bytes>> tasks,
      Consumer<Result<List<Result<EnqueuedTask>>>> done) {
    if (!hasCapacity(tasks.size(), done)) {
      return;
    }
    SortedMap<Integer, Result<EnqueuedTask>> results = new TreeMap<>();
    Runnable complete = () -> done.accept(Result.ok(List.copyOf(results.values())));
    Submission submission = new Submission();
    for (int i = 0; i < tasks.size(); i++) {
      int index = i;
      Bytes body = tasks.get(i).task();
      Optional<Failure> tooLarge = checkSize(body);
      if (tooLarge.isPresent()) {
        results.put(index, Result.failed(tooLarge.get()));
        continue;
      }
      submit(
          queue,
          body,
          tasks.get(i).options(),
          submission,
          result -> {
            results.put(index, result);
            if (results.size() == tasks.size()) {
              complete.run();
            }
          });
    }
    if (results.size() == tasks.size()) {
      node.world().after(Duration.ZERO, complete);
    }
  }

  public static Optional<Failure> checkSize(Bytes body) {
    return body.size() <= KringleQueue.MAX_TASK_BYTES
        ? Optional.empty()
        : Optional.of(
            Failure.of(
                Failure.Kind.TOO_LARGE,
                "the task has "
                    + body.size()
                    + " bytes; the maximum is "
                    + KringleQueue.MAX_TASK_BYTES));
  }

  /** Fails the call if its tasks would exceed the maximum. */
  private <T> boolean hasCapacity(int count, Consumer<Result<T>> done) {
    if (inFlight + count <= MAX_IN_FLIGHT) {
      return true;
    }
    Result<T> overloaded =
        Result.failed(
            Failure.Kind.OVERLOADED,
            MAX_IN_FLIGHT + " tasks are already being enqueued by this node; retry later");
    node.world().after(Duration.ZERO, () -> done.accept(overloaded));
    return false;
  }

  private void submit(
      String queue,
      Bytes body,
      TaskOptions options,
      Submission submission,
      Consumer<Result<EnqueuedTask>> done) {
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
        .computeIfAbsent(queue, none -> new QueueProducer(node, requests, queue))
        .add(new QueueProducer.Pending(task, submission, ended));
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
        options.retryPolicy().map(TaskItem.Retries::of),
        UnknownFields.NONE);
  }
}
