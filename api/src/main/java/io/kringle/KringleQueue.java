package io.kringle;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * A durable task queue. See {@link KringleTasks} for its guarantees.
 *
 * <pre>{@code
 * record Mail(String to, String subject) {}
 * KringleQueue<Mail> mails = node.tasks().queue("mails", Mail.class);
 * mails.work(mail -> System.out.println("sending " + mail));
 * TaskOptions later = TaskOptions.in(Duration.ofMinutes(5)).maxAttempts(3);
 * mails.enqueue(new Mail("ada@example.com", "Welcome"), later).await();
 * }</pre>
 *
 * @param <T> the type of the tasks
 */
public interface KringleQueue<T> {
  /** The default number of tasks that a worker runs concurrently. */
  int DEFAULT_CONCURRENCY = 16;

  /** The maximum size of a task, in bytes of JSON. */
  int MAX_TASK_BYTES = 256 << 10;

  /** The maximum size of a stored result, in bytes of JSON. */
  int MAX_RESULT_BYTES = 64 << 10;

  /** The maximum number of tasks that {@link #list} returns. */
  int MAX_PAGE_SIZE = 100;

  /** The maximum number of tasks in one call of {@link #enqueueAll}. */
  int MAX_BATCH_SIZE = 4_096;

  /** The maximum number of partitions of a queue. */
  int MAX_PARTITIONS = 32;

  /**
   * Creates the queue with several partitions, for more throughput than one leader provides.
   * Without this call, a queue is created on first use and has one partition.
   *
   * <p>Ordering, priority weights, tenant fairness, {@linkplain #limit limits} and retention apply
   * per partition. Lanes and unique keys apply to the whole queue.
   *
   * <pre>{@code
   * KringleQueue<String> clicks = node.tasks().queue("clicks", String.class);
   * clicks.create(4).await();
   * clicks.enqueue("/checkout").await();
   * }</pre>
   *
   * @param partitions 1 to {@value #MAX_PARTITIONS}
   * @return a stage that completes when the queue exists with this number of partitions, so the
   *     call is safe to repeat. It fails with {@code REFUSED} if the queue exists with a different
   *     number
   */
  KringleFuture<Void> create(int partitions);

  /**
   * Enqueues a task with the {@linkplain TaskOptions#DEFAULT default options}. The task is due
   * immediately.
   */
  default KringleFuture<EnqueuedTask> enqueue(T task) {
    return enqueue(task, TaskOptions.DEFAULT);
  }

  /**
   * Enqueues a task.
   *
   * @param task at most {@link #MAX_TASK_BYTES} when serialized
   * @return a stage that completes when a majority of the replicas has stored the task. It fails
   *     with {@code UNAVAILABLE} or {@code OVERLOADED} if the task was not and will not be
   *     enqueued, and with {@code OUTCOME_UNKNOWN} if the task may have been enqueued. A task with
   *     a {@linkplain TaskOptions#unique unique key} is always safe to enqueue again. {@code
   *     OVERLOADED} may also mean that the queue has reached its quota of dead tasks, which lasts
   *     until someone retries or removes them
   */
  KringleFuture<EnqueuedTask> enqueue(T task, TaskOptions options);

  /**
   * Enqueues tasks in list order. The call is not atomic, but once a task has failed, no later task
   * of the same partition is enqueued. Retrying the failed tasks with unique keys therefore
   * preserves the order. As an exception, a task that is {@code TOO_LARGE} fails without affecting
   * the others.
   *
   * @param tasks at most {@value #MAX_BATCH_SIZE}
   * @return one stage per task, as returned by {@link #enqueue}; all stages complete together. If
   *     there are too many tasks or one cannot be serialized, all fail with {@code INVALID}
   */
  List<KringleFuture<EnqueuedTask>> enqueueAll(List<TaskRequest<T>> tasks);

  /**
   * Returns a view of this queue whose workers reserve the given resources from {@code
   * kringle.capacity} for each task. The resources are released when a blocking handler returns, or
   * when the stage of {@link #workAsync} completes or is cancelled.
   *
   * <p>Tasks and {@linkplain KringleService#needs service requests} share the node's capacity and
   * wait for it in one queue. A task that finds no free capacity waits or goes to another node,
   * without losing an attempt. Starting a worker throws {@link IllegalArgumentException} if the
   * node's total capacity is too small for a single task.
   */
  KringleQueue<T> needs(ResourceRequest... needs);

  /**
   * Starts a worker on this node with the {@linkplain #DEFAULT_CONCURRENCY default concurrency}.
   * See {@link #work(BiConsumer, int)}.
   */
  default TaskWorker work(Consumer<T> handler) {
    return work((task, run) -> handler.accept(task), DEFAULT_CONCURRENCY);
  }

  /**
   * Starts a worker that runs tasks of this queue on this node.
   *
   * @param handler runs one attempt, and may block. The attempt succeeds if the handler returns,
   *     and fails if it throws; see {@link NonRetryableException} and {@link RetryAfterException}.
   *     The handler is interrupted if it exceeds {@link TaskOptions#timeout} or the task is
   *     cancelled
   * @param concurrency the maximum number of tasks that the worker runs concurrently; positive
   * @return a handle that stops the worker when closed, and reports any other end
   * @throws IllegalArgumentException if the name of the queue is invalid
   */
  default TaskWorker work(BiConsumer<T, TaskContext> handler, int concurrency) {
    return workWithResult(
        (task, run) -> {
          handler.accept(task, run);
          return Optional.empty();
        },
        concurrency);
  }

  /**
   * Starts a worker whose handler returns a result. Otherwise like {@link #work(BiConsumer, int)}.
   *
   * @param handler returns the result, which {@link #find} reports for as long as the outcome is
   *     retained. If the result is larger than {@link #MAX_RESULT_BYTES} or cannot be serialized,
   *     the task is dead at once: it is not retried, because the handler has had its effects
   */
  TaskWorker workWithResult(BiFunction<T, TaskContext, Optional<?>> handler, int concurrency);

  /**
   * Starts a worker with an asynchronous handler. Otherwise like {@link #workWithResult}.
   *
   * @param handler returns a stage. The attempt succeeds when the stage completes, with an optional
   *     result, and fails if the stage fails. The stage is cancelled if it exceeds {@link
   *     TaskOptions#timeout} or the task is cancelled. Its callbacks then run on a handler thread.
   *     A stage that ignores cancellation counts towards {@code concurrency} until it completes
   */
  TaskWorker workAsync(
      BiFunction<T, TaskContext, CompletionStage<Optional<?>>> handler, int concurrency);

  /**
   * Returns the status of a task. Outcomes and results are retained for seven days. That of a task
   * that succeeded without a result goes after an hour if 10 000 others of its partition have
   * finished since. A dead task stays until it is retried or removed.
   *
   * @return empty if the task is unknown or no longer retained
   */
  KringleFuture<Optional<TaskStatus>> find(String id);

  /**
   * Lists one page of tasks, without their bodies and results.
   *
   * @param after the id of the last task of the previous page; empty for the first page
   * @param limit the page size, 1 to {@value #MAX_PAGE_SIZE}
   * @return the tasks; fewer than {@code limit} only on the last page
   */
  KringleFuture<List<TaskStatus>> list(TaskFilter filter, String after, int limit);

  /**
   * Cancels a task that has no outcome yet, so that no further attempt starts. A running attempt is
   * interrupted, but may have had its effects, like earlier ones.
   *
   * @return true if the task was cancelled by this call or earlier; false if it is unknown or has
   *     another outcome
   */
  KringleFuture<Boolean> cancel(String id);

  /**
   * Enqueues a dead task again and resets its attempts.
   *
   * @return true if the task was dead or has no outcome yet; false otherwise
   */
  KringleFuture<Boolean> retry(String id);

  /**
   * Retries all tasks that are currently dead, in the order in which they died. A task stays dead
   * if another task has since taken its unique key. A task with a lane goes to the end of that
   * lane.
   *
   * @return the number of retried tasks; the stage completes and fails like that of {@link #purge}
   */
  KringleFuture<Long> retryDead();

  /** Removes a dead task. Returns false if there is no dead task with this id. */
  KringleFuture<Boolean> removeDead(String id);

  /**
   * Removes all tasks that are currently dead.
   *
   * @return the number of removed tasks; the stage completes and fails like that of {@link #purge}
   */
  KringleFuture<Long> removeDead();

  /**
   * Removes all waiting tasks, including delayed tasks and tasks in lanes, and releases their
   * unique keys. The removed tasks get no outcome. Running attempts continue; dead tasks, outcomes,
   * schedules and limits are kept. Tasks enqueued during the purge are kept, and start when the
   * purge is complete.
   *
   * <p>The call does not time out while it makes progress. Each partition works in bounded batches,
   * and completes an operation that it has started even if this node or the partition's leader
   * fails.
   *
   * @return the number of removed tasks. After a failure, some tasks may have been removed; the
   *     call is safe to repeat
   */
  KringleFuture<Long> purge();

  /**
   * Deletes the queue with all its tasks, outcomes, unique keys, schedules and limits. Running
   * attempts are interrupted and their outcomes are ignored. Until the deletion is complete, new
   * tasks fail with {@code UNAVAILABLE}; other changes wait for it, and fail likewise after about
   * ten seconds. The name can then be used or {@linkplain #create created} again; workers stay
   * registered, and task ids are not reused.
   *
   * @return false if the queue did not exist; the stage completes and fails like that of {@link
   *     #purge}
   */
  KringleFuture<Boolean> delete();

  /** Returns the queue's task counts and limits, and the reason why tasks are waiting. */
  KringleFuture<QueueStatus> status();

  /** Pauses the queue. Running tasks continue; no new task starts until {@link #resume}. */
  KringleFuture<Void> pause();

  /** Resumes a paused queue. */
  KringleFuture<Void> resume();

  /**
   * Limits the concurrency and the start rate of tasks across all workers; {@link QueueLimits#NONE}
   * removes the limits. Running tasks continue and count towards the limits. If the queue has
   * several partitions, the limits apply to each partition.
   *
   * @return a stage that completes when all partitions have stored the limits. After a failure,
   *     some partitions may have stored them
   */
  KringleFuture<Void> limit(QueueLimits limits);

  /**
   * Sets the retry policy for the tasks that have none of their own, including those that are
   * already enqueued. A task that is waiting for a retry keeps its current delay.
   *
   * @return a stage that completes when all partitions have stored the policy. After a failure,
   *     some partitions may have stored it
   */
  KringleFuture<Void> retryPolicy(RetryPolicy policy);

  /** Removes the queue's {@link #retryPolicy}, so that {@code kringle.tasks.backoff} applies. */
  KringleFuture<Void> removeRetryPolicy();

  /** Returns the schedules of this queue, which enqueue recurring tasks. */
  KringleSchedules<T> schedules();
}
