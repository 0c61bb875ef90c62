package io.kringle;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * A queue of tasks, see {@link KringleTasks}.
 *
 * @param <T> the type of tasks
 */
public interface KringleQueue<T> {
  /** How many tasks a node runs at a time unless it is told otherwise. */
  int DEFAULT_CONCURRENCY = 16;

  /** The largest task, as JSON. */
  int MAX_TASK_BYTES = 256 << 10;

  /** The largest result that is kept, as JSON. */
  int MAX_RESULT_BYTES = 64 << 10;

  /** So many tasks are listed at a time. */
  int MAX_PAGE_SIZE = 100;

  /** The maximum number of tasks in one call of {@link #enqueueAll}. */
  int MAX_BATCH_SIZE = 4_096;

  /** The maximum number of partitions of a queue. */
  int MAX_PARTITIONS = 32;

  /**
   * Creates the queue with several partitions, for more throughput than one leader provides. A
   * queue that is simply used has one partition, and needs no call to this method.
   *
   * <p>Order, priority weights, tenant fairness, {@linkplain #limit limits} and retention hold per
   * partition. Lanes and unique keys hold for the whole queue.
   *
   * <pre>{@code
   * KringleQueue<Click> clicks = node.tasks().queue("clicks", Click.class);
   * clicks.create(4).thenCompose(created -> clicks.enqueue(click));
   * }</pre>
   *
   * @param partitions 1 to {@value #MAX_PARTITIONS}
   * @return completes when the queue exists with this number of partitions, so the call can be
   *     repeated. Fails with {@code REFUSED} if the queue exists with another number
   * @throws IllegalArgumentException if the number is out of range
   */
  CompletionStage<Void> create(int partitions);

  /** Adds a task that is to be run at once, as {@link TaskOptions#DEFAULT} says. */
  default CompletionStage<EnqueuedTask> enqueue(T task) {
    return enqueue(task, TaskOptions.DEFAULT);
  }

  /**
   * Adds a task.
   *
   * @param task up to {@link #MAX_TASK_BYTES}
   * @return completes when a majority has the task. Fails with {@code UNAVAILABLE} or {@code
   *     OVERLOADED} if it was not and will not be added, and with {@code OUTCOME_UNKNOWN} if it may
   *     have been: with a {@linkplain TaskOptions#unique unique key} it can be added again safely
   * @throws IllegalArgumentException if Jackson cannot write the task
   */
  CompletionStage<EnqueuedTask> enqueue(T task, TaskOptions options);

  /**
   * Adds tasks in the order of the list. The call is not atomic, but once a task has failed, no
   * later task of its partition is added. So retrying the failed tasks, with unique keys, keeps the
   * order. The exception is a task that is {@code TOO_LARGE}, which fails alone.
   *
   * @param tasks at most {@value #MAX_BATCH_SIZE}
   * @return a stage for each task, as of {@link #enqueue}; all of them complete together
   * @throws IllegalArgumentException if there are too many tasks, or Jackson cannot write one;
   *     nothing is added then
   */
  List<CompletionStage<EnqueuedTask>> enqueueAll(List<TaskRequest<T>> tasks);

  /**
   * Returns the same queue, for work in which each task takes so much of {@code kringle.capacity}
   * until a blocking handler has returned, or the stage of {@link #workAsync} is complete or
   * cancelled. Tasks and {@linkplain KringleService#needs requests} share that room, and stand in
   * one line for it. A task that finds no room goes to another node or waits, and loses no attempt.
   * At a node that has too little even when idle, beginning to work throws {@link
   * IllegalArgumentException}.
   */
  KringleQueue<T> needs(ResourceRequest... needs);

  /** Works on the tasks of the queue at this node, from now on; as below. */
  default Registration work(Consumer<T> handler) {
    return work((task, run) -> handler.accept(task), DEFAULT_CONCURRENCY);
  }

  /**
   * Works on the tasks of the queue at this node, from now on.
   *
   * @param handler may block. The attempt has succeeded when it returns, and has failed if it
   *     throws; it is interrupted if it takes longer than {@link TaskOptions#timeout}, or if the
   *     task is cancelled
   * @param concurrency how many tasks this node runs at a time; positive
   * @return takes no more tasks when closed; those that have begun go on
   */
  default Registration work(BiConsumer<T, TaskContext> handler, int concurrency) {
    return workWithResult(
        (task, run) -> {
          handler.accept(task, run);
          return Optional.empty();
        },
        concurrency);
  }

  /**
   * Works as above, with results.
   *
   * @param handler returns a result, which {@link #find} tells while the outcome is kept. One of
   *     more than {@link #MAX_RESULT_BYTES} is left out: the task is done all the same
   */
  Registration workWithResult(BiFunction<T, TaskContext, Optional<?>> handler, int concurrency);

  /**
   * Works as above, with handlers that end later.
   *
   * @param handler returns a stage. The attempt has succeeded when that completes, with a result if
   *     there is one; it has failed if the stage fails. The stage is cancelled if it takes longer
   *     than {@link TaskOptions#timeout}, or if the task is cancelled. A stage that does not
   *     complete when cancelled counts towards {@code atOnce} until it does
   */
  Registration workAsync(
      BiFunction<T, TaskContext, CompletionStage<Optional<?>>> handler, int concurrency);

  /**
   * Finds out about a task. Outcomes are kept for seven days, up to the last 10 000 of each
   * partition; dead tasks likewise.
   *
   * @return empty if the queue does not know the task, or has forgotten it
   */
  CompletionStage<Optional<TaskStatus>> find(String id);

  /**
   * Lists tasks, without their bodies and results.
   *
   * @param after the id of the last one of the list before; empty for the first list
   * @param limit how many, 1 to {@value #MAX_PAGE_SIZE}
   * @return fewer only if there are no more
   */
  CompletionStage<List<TaskStatus>> list(TaskFilter filter, String after, int limit);

  /**
   * Cancels a task that has no outcome yet. Returns false if there is none such, and none that was
   * cancelled already.
   */
  CompletionStage<Boolean> cancel(String id);

  /**
   * Runs a dead task anew, with all of its attempts. Returns false if there is none such, and none
   * without an outcome.
   */
  CompletionStage<Boolean> retry(String id);

  /**
   * Retries all tasks that are dead now, in the order in which they died. A task with a unique key
   * that belongs to another task by now stays dead. A task of a lane goes to the end of its lane.
   *
   * @return the number of tasks that were retried; completes and fails as {@link #purge} does
   */
  CompletionStage<Long> retryDead();

  /** Removes a dead task. Returns false if there is no dead task with this id. */
  CompletionStage<Boolean> removeDead(String id);

  /**
   * Removes all tasks that are dead now.
   *
   * @return the number of tasks that were removed; completes and fails as {@link #purge} does
   */
  CompletionStage<Long> removeDead();

  /**
   * Removes all waiting tasks, including delayed ones and those in lanes, and frees their unique
   * keys. They get no outcome. Running attempts continue; dead tasks, outcomes, schedules and
   * limits stay. Tasks that are added during the purge are kept, and start when it is complete.
   *
   * <p>The call has no timeout while it makes progress. Each partition works in bounded batches,
   * and completes an operation that it has started even if this node or its leader fails.
   *
   * @return the number of tasks that were removed. After a failure some tasks may have been
   *     removed, and the call can be repeated
   */
  CompletionStage<Long> purge();

  /**
   * Deletes the queue with all its tasks, outcomes, unique keys, schedules and limits. Running
   * attempts are interrupted, and their outcomes ignored. Until the deletion is complete, changes
   * to the queue fail with {@code UNAVAILABLE}. After that the name can be used or {@linkplain
   * #create created} again; workers stay registered, and task ids are not reused.
   *
   * @return false if the queue did not exist; completes and fails as {@link #purge} does
   */
  CompletionStage<Boolean> delete();

  /** Returns what waits in the queue, and why. */
  CompletionStage<QueueStatus> status();

  /** Has no task begin until the queue is resumed. Those that have begun go on. */
  CompletionStage<Void> pause();

  /** Has tasks begin again. */
  CompletionStage<Void> resume();

  /**
   * Limits the number of tasks that run at a time and the rate at which they start, over all
   * workers; {@link QueueLimits#NONE} removes the limits. Running tasks continue, and count. If the
   * queue has several partitions, the limits apply to each partition.
   *
   * @return completes when all leaders of the queue know. If it fails, some of them may
   */
  CompletionStage<Void> limit(QueueLimits limits);

  /** Returns what adds tasks to the queue again and again. */
  KringleSchedules<T> schedules();
}
