package io.kringle.tasks.internal.origin;

import io.kringle.EnqueuedTask;
import io.kringle.replication.collection.CollectionContext;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Result;
import io.kringle.tasks.internal.Shards;
import io.kringle.tasks.internal.origin.QueueProducer.Pending;
import io.kringle.tasks.messages.TaskMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Tasks of this node for one shard. One question is under way at a time, and the tasks that come
 * meanwhile are the next one: so the shard knows each question by its number, and a busy node pays
 * once for many tasks.
 */
final class EnqueueBatcher {
  /** The maximum size of the tasks in one request, unless a single task is larger. */
  private static final int MAX_BYTES = 256 * 1024;

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final CollectionContext node;
  private final QueueProducer producer;
  private final String queue;
  private final int shard;
  private final Id collection;
  private final long session;
  private final Deque<Pending> waiting = new ArrayDeque<>();
  private long requests;
  private boolean isAsking;
  private boolean isDue;

  /** A new session of questions. */
  EnqueueBatcher(CollectionContext node, QueueProducer producer, String queue, int shard) {
    this.node = node;
    this.producer = producer;
    this.queue = queue;
    this.shard = shard;
    this.collection = Shards.collection(queue, shard);
    this.session = node.world().random().nextLong();
  }

  void add(Pending task) {
    waiting.add(task);
    if (!isAsking && !isDue) {
      isDue = true;
      node.world()
          .after(
              Duration.ZERO,
              () -> {
                isDue = false;
                ask();
              });
    }
  }

  int unsent() {
    return waiting.size();
  }

  boolean isEmpty() {
    return waiting.isEmpty() && !isAsking;
  }

  private void ask() {
    if (isAsking || waiting.isEmpty()) {
      return;
    }
    List<Pending> tasks = new ArrayList<>();
    long bytes = 0;
    while (!waiting.isEmpty()
        && tasks.size() < TaskMessage.MAX_TASKS
        && (tasks.isEmpty() || bytes + size(waiting.element().task()) <= MAX_BYTES)) {
      bytes += size(waiting.element().task());
      tasks.add(waiting.remove());
    }
    isAsking = true;
    requests++;
    TaskMessage request =
        new TaskMessage.Enqueue(
            queue,
            producer.generation(),
            session,
            requests,
            tasks.stream().map(Pending::task).toList());
    node.collections().request(collection, request, TIMEOUT, result -> answered(tasks, result));
  }

  /** Counts the names too: they take space in the request and in the change that it causes. */
  private static int size(TaskMessage.NewTask task) {
    int names = task.unique().orElse("").length() + task.tenant().length() + task.lane().length();
    return task.body().size() + 3 * names;
  }

  private void answered(List<Pending> tasks, Result<Message> result) {
    isAsking = false;
    if (result instanceof Result.Ok<Message> ok && ok.value() instanceof TaskMessage.StaleLayout) {
      tasks.addAll(waiting);
      waiting.clear();
      producer.rejected(tasks);
      producer.requestCompleted();
      return;
    }
    List<Runnable> completions = new ArrayList<>();
    for (int i = 0; i < tasks.size(); i++) {
      int place = i;
      Pending task = tasks.get(i);
      Result<EnqueuedTask> own = result.then(answer -> enqueued(answer, place, tasks.size()));
      if (own instanceof Result.Failed<EnqueuedTask> failed) {
        task.submission().failed(failed.failure());
      }
      completions.add(() -> task.done().accept(own));
    }
    if (!(result instanceof Result.Ok<Message> ok && ok.value() instanceof TaskMessage.Enqueued)) {
      dropAborted(completions);
    }
    ask();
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

  private Result<EnqueuedTask> enqueued(Message answer, int place, int count) {
    if (answer instanceof TaskMessage.Enqueued enqueued && enqueued.each().size() == count) {
      TaskMessage.Accepted task = enqueued.each().get(place);
      return Result.ok(new EnqueuedTask(Shards.outer(shard, task.id()), task.isNew()));
    }
    return answer instanceof TaskMessage.NotNow notNow
        ? Result.failed(notNow.kind(), notNow.reason())
        : Result.failed(Failure.Kind.REFUSED, "the queue answered by " + answer);
  }
}
