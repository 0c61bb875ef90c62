package io.kringle.tasks.protocol.origin;

import io.kringle.EnqueuedTask;
import io.kringle.common.Alarm;
import io.kringle.common.Failure;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import io.kringle.replication.OutboxPosition;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.messages.TaskMessage.EnqueueResponse;
import io.kringle.tasks.protocol.origin.QueueProducer.Pending;
import io.kringle.tasks.protocol.support.Partitions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Batches new tasks bound for one queue partition. One request is in flight at a time, and tasks
 * that arrive meanwhile form the next. So the requests share one command session, and a late copy
 * never overtakes the next request.
 */
final class EnqueueBatcher {
  private static final String KEY_REUSED =
      "a task with this unique key or idempotency key has another body: " + RequestKey.REUSED;

  /** The maximum size of the tasks in one request, unless a single task is larger. */
  private static final int MAX_BYTES = 256 * 1024;

  private final QueueProducer producer;
  private final String queue;
  private final int partition;
  private final PartitionClient requests;
  private final Deque<Pending> waiting = new ArrayDeque<>();

  private boolean isInFlight;
  private final Alarm batch;

  EnqueueBatcher(PartitionClient requests, QueueProducer producer, String queue, int partition) {
    this.producer = producer;
    this.queue = queue;
    this.partition = partition;
    this.requests = requests;
    this.batch = new Alarm(requests.world(), this::send);
  }

  void add(Pending task) {
    waiting.add(task);
    if (!isInFlight) {
      batch.within(Duration.ZERO);
    }
  }

  int unsent() {
    return waiting.size();
  }

  boolean isEmpty() {
    return waiting.isEmpty() && !isInFlight;
  }

  private void send() {
    if (isInFlight || waiting.isEmpty()) {
      return;
    }
    List<Pending> tasks = new ArrayList<>();
    List<OutboxPosition.InBatch> positions = new ArrayList<>();
    List<TaskMessage.KeyInBatch> keys = new ArrayList<>();
    long bytes = 0;
    while (!waiting.isEmpty()
        && tasks.size() < TaskMessage.MAX_TASKS
        && (tasks.isEmpty() || bytes + size(waiting.element()) <= MAX_BYTES)) {
      bytes += size(waiting.element());
      waiting
          .element()
          .position()
          .ifPresent(position -> positions.add(new OutboxPosition.InBatch(tasks.size(), position)));
      waiting
          .element()
          .key()
          .ifPresent(key -> keys.add(new TaskMessage.KeyInBatch(tasks.size(), key)));
      tasks.add(waiting.remove());
    }
    isInFlight = true;
    TaskMessage.Enqueue request =
        new TaskMessage.Enqueue(
            queue,
            producer.generation(),
            tasks.stream().map(Pending::task).toList(),
            positions,
            keys.isEmpty() ? Optional.empty() : Optional.of(keys));

    requests.request(queue, partition, request).start(result -> onResponse(tasks, result));
  }

  /** Counts the names too: they take space in the request and in the change that it causes. */
  private static int size(Pending pending) {
    TaskMessage.NewTask task = pending.task();
    int names = task.unique().orElse("").length() + task.tenant().length() + task.lane().length();
    return task.body().size() + 3 * names + pending.position().map(OutboxPosition::bytes).orElse(0);
  }

  private void onResponse(List<Pending> tasks, Result<EnqueueResponse> result) {
    isInFlight = false;
    if (result instanceof Result.Ok<EnqueueResponse> ok
        && ok.value() instanceof TaskMessage.StaleLayout) {
      tasks.addAll(waiting);
      waiting.clear();
      producer.rejected(tasks);
      producer.requestCompleted();
      return;
    }
    List<Runnable> completions = new ArrayList<>();
    for (int i = 0; i < tasks.size(); i++) {
      int index = i;
      Pending task = tasks.get(i);
      Result<EnqueuedTask> own = result.then(reply -> enqueued(reply, index, tasks.size()));
      if (own instanceof Result.Failed<EnqueuedTask> failed) {
        task.submission().failed(failed.failure());
      }
      completions.add(() -> task.done().accept(own));
    }
    if (!(result instanceof Result.Ok<EnqueueResponse> ok
        && ok.value() instanceof TaskMessage.Enqueued)) {
      dropAborted(completions);
    }
    send();
    producer.requestCompleted();
    completions.forEach(Runnable::run);
  }

  private void dropAborted(List<Runnable> completions) {
    for (Pending task : waiting) {
      task.submission()
          .abort()
          .ifPresent(reason -> completions.add(() -> task.done().accept(Result.failed(reason))));
    }
    waiting.removeIf(task -> task.submission().abort().isPresent());
  }

  private Result<EnqueuedTask> enqueued(EnqueueResponse reply, int index, int count) {
    if (reply instanceof TaskMessage.Enqueued enqueued && enqueued.tasks().size() == count) {
      TaskMessage.Accepted task = enqueued.tasks().get(index);
      if (task.equals(TaskMessage.Accepted.KEY_USED)) {
        return Result.failed(Failure.Kind.INVALID, KEY_REUSED);
      }
      return task.equals(TaskMessage.Accepted.STALE)
          ? Result.failed(Failure.Kind.UNAVAILABLE, "a later version of the outbox is being sent")
          : Result.ok(new EnqueuedTask(Partitions.externalId(partition, task.id()), task.isNew()));
    }
    return Result.failed(
        Failure.Kind.OUTCOME_UNKNOWN, "unexpected response from the queue: " + reply);
  }
}
