package io.kringle.tasks;

import io.kringle.EnqueuedTask;
import io.kringle.KringleQueue;
import io.kringle.QueueLimits;
import io.kringle.QueueStatus;
import io.kringle.TaskFilter;
import io.kringle.TaskOptions;
import io.kringle.TaskRequest;
import io.kringle.TaskState;
import io.kringle.ring.Bytes;
import io.kringle.ring.Result;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The internal, callback-based API of task queues. A committed task gets exactly one outcome: it
 * runs until an attempt succeeds or all have failed, unless it is cancelled or expires. Each
 * attempt is committed before it starts, so an attempt that crashes its process still counts.
 *
 * <p>Methods are called within steps of the node. Each callback runs once, in a later step.
 */
public interface TaskQueues {
  int MAX_BODY_BYTES = KringleQueue.MAX_TASK_BYTES;

  int MAX_RESULT_BYTES = KringleQueue.MAX_RESULT_BYTES;

  /**
   * Creates a queue with 1 to {@link KringleQueue#MAX_PARTITIONS} partitions.
   *
   * @param done true, also if the queue exists with this number; {@code REFUSED} if with another
   */
  void create(String queue, int partitions, Consumer<Result<Boolean>> done);

  /**
   * Enqueues a task, and creates the queue on first use.
   *
   * @param done receives the task once it is committed; {@code UNAVAILABLE} or {@code OVERLOADED}
   *     if it was not and will not be enqueued; {@code OUTCOME_UNKNOWN} if it may be; {@code
   *     INVALID}; or {@code TOO_LARGE}
   */
  void enqueue(String queue, Bytes body, TaskOptions options, Consumer<Result<EnqueuedTask>> done);

  /** Enqueues tasks in order, with one result each; see {@link KringleQueue#enqueueAll}. */
  void enqueueAll(
      String queue,
      List<TaskRequest<Bytes>> tasks,
      Consumer<Result<List<Result<EnqueuedTask>>>> done);

  /** Starts a worker on this node that runs at most {@code concurrency} tasks at a time. */
  Work work(String queue, int concurrency, Performer performer);

  /** Returns the status of a task; empty if it is unknown or no longer retained. */
  void find(String queue, String id, Consumer<Result<Optional<Status>>> done);

  /** Lists tasks without their results, starting after the given id unless that is empty. */
  void list(
      String queue, TaskFilter kind, String after, int max, Consumer<Result<List<Status>>> done);

  /** Cancels an open task and notifies its worker; true also if it was cancelled already. */
  void cancel(String queue, String id, Consumer<Result<Boolean>> done);

  /** Enqueues a dead task again with fresh attempts; true also if the task is still open. */
  void retry(String queue, String id, Consumer<Result<Boolean>> done);

  /** Removes a dead task; false if there is no dead task with this id. */
  void removeDead(String queue, String id, Consumer<Result<Boolean>> done);

  /**
   * Applies an action to all partitions of a queue.
   *
   * @param done the count; {@code OUTCOME_UNKNOWN} if the action may be incomplete
   */
  void bulk(String queue, BulkAction action, Consumer<Result<Long>> done);

  void status(String queue, Consumer<Result<QueueStatus>> done);

  /** Pauses or resumes a queue; true once all partitions have committed the change. */
  void pause(String queue, boolean pauses, Consumer<Result<Boolean>> done);

  /**
   * Sets the concurrency and rate limits; true once all partitions have committed them. Running
   * tasks continue.
   */
  void limit(String queue, QueueLimits limits, Consumer<Result<Boolean>> done);

  Schedules schedules();

  /** Returns the names of up to 200 queues of which this node leads a partition. */
  List<String> led();

  /** Returns the statistics of the partitions that this node leads. */
  TasksStats stats();

  /** A handle to a worker on this node. */
  interface Work {
    /** Stops requesting tasks. Running tasks continue. */
    void stop();

    int running();
  }

  /** Executes the attempts of a worker. */
  interface Performer {
    /**
     * Reserves node capacity for the next attempt. On success, {@link #perform} follows in the same
     * step. On failure, {@code later} runs once, in a later step, when it is time to retry.
     */
    default boolean reserve(Runnable later) {
      return true;
    }

    /** Starts an attempt, and calls {@code done} once with its outcome, within a step. */
    void perform(Run run, Consumer<Outcome> done);

    /** Reports that the attempt has lost its task, which was cancelled or runs elsewhere. */
    void revoked(Run run);
  }

  /**
   * One attempt at a task.
   *
   * @param attempt the number of this attempt, from 1
   * @param attempts the maximum number of attempts
   * @param time the scheduled time in epoch milliseconds; 0 if none
   */
  record Run(
      String queue,
      String id,
      long token,
      Bytes body,
      int attempt,
      int attempts,
      long time,
      Duration timeout) {}

  /** The outcome of an attempt. */
  sealed interface Outcome {
    record Done(Optional<Bytes> result) implements Outcome {}

    record Failed(String reason) implements Outcome {}

    /** The attempt never started, and does not count. */
    record Returned() implements Outcome {}
  }

  /**
   * The status of a task.
   *
   * @param attempt the number of the latest attempt; 0 if none has started
   * @param reason the reason why the task waits or its last attempt failed; may be empty
   * @param body present for a waiting, running or dead task, except in a list
   */
  record Status(
      String id,
      TaskState state,
      int attempt,
      int attempts,
      String reason,
      Optional<Bytes> result,
      Optional<Bytes> body) {}
}
