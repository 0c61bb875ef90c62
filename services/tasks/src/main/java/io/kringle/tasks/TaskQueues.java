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
 * Queues of tasks. A task that a majority has taken in gets exactly one outcome: it is run until an
 * attempt succeeds or all have failed, unless it is cancelled or expires. Each attempt is decided
 * before it begins, so one that ends its process is counted.
 *
 * <p>Called within steps of the node; callbacks come in a later step, exactly once.
 */
public interface TaskQueues {
  /** The largest body of a task. */
  int MAX_BODY_BYTES = KringleQueue.MAX_TASK_BYTES;

  /** The largest result that is kept. */
  int MAX_RESULT_BYTES = KringleQueue.MAX_RESULT_BYTES;

  /**
   * Creates a queue with 1 to {@link KringleQueue#MAX_PARTITIONS} partitions.
   *
   * @param done true, also if the queue exists with this number; {@code REFUSED} if with another
   */
  void create(String queue, int partitions, Consumer<Result<Boolean>> done);

  /**
   * Adds a task to a queue, which exists as soon as it is named.
   *
   * @param done the task, when a majority has it; {@code UNAVAILABLE} or {@code OVERLOADED} if it
   *     certainly was not and will not be added, {@code OUTCOME_UNKNOWN} if it may be, {@code
   *     INVALID}, {@code TOO_LARGE}
   */
  void enqueue(String queue, Bytes body, TaskOptions options, Consumer<Result<EnqueuedTask>> done);

  /**
   * Adds tasks in order; see {@link KringleQueue#enqueueAll}.
   *
   * @param done a result for each task, as of {@link #enqueue}
   */
  void enqueueAll(
      String queue,
      List<TaskRequest<Bytes>> tasks,
      Consumer<Result<List<Result<EnqueuedTask>>>> done);

  /**
   * Has this node work on the tasks of a queue, from now on.
   *
   * @param concurrency how many at a time; positive
   */
  Work work(String queue, int concurrency, Performer performer);

  /** What is known of a task; empty if the queue does not know it, or has forgotten it. */
  void find(String queue, String id, Consumer<Result<Optional<Status>>> done);

  /**
   * Lists tasks, without their results.
   *
   * @param after the id of the last one before; empty: from the first
   */
  void list(
      String queue, TaskFilter kind, String after, int max, Consumer<Result<List<Status>>> done);

  /**
   * Cancels a task that has no outcome yet; its worker is response. False if there is none such,
   * and none that was cancelled.
   */
  void cancel(String queue, String id, Consumer<Result<Boolean>> done);

  /**
   * Has a dead task begin anew, with all of its attempts. False if there is none such, and none
   * without an outcome.
   */
  void retry(String queue, String id, Consumer<Result<Boolean>> done);

  /** Removes a dead task. False if there is none with this id. */
  void removeDead(String queue, String id, Consumer<Result<Boolean>> done);

  /**
   * Applies an action to all partitions of a queue.
   *
   * @param done the count; {@code OUTCOME_UNKNOWN} if the action may be incomplete
   */
  void bulk(String queue, BulkAction action, Consumer<Result<Long>> done);

  /** What waits in a queue, and why. */
  void status(String queue, Consumer<Result<QueueStatus>> done);

  /** Has no task of a queue begin, or tasks again; true when all of its leaders know. */
  void pause(String queue, boolean pauses, Consumer<Result<Boolean>> done);

  /**
   * Has only so many tasks of a queue run and begin from now on; true when all of its leaders know.
   * Those that run already go on; they count only if there were limits when they began.
   */
  void limit(String queue, QueueLimits limits, Consumer<Result<Boolean>> done);

  /** What adds tasks to queues again and again. */
  Schedules schedules();

  /** The names of queues of which this node leads a part, the first 200. */
  List<String> led();

  /** What there is in the parts of queues that this node leads. */
  TasksStats stats();

  /** This node's work on a queue. */
  interface Work {
    /** Takes no more tasks; those that have begun may end. */
    void stop();

    /** How many tasks are being run. */
    int running();
  }

  /** Runs tasks. */
  interface Performer {
    /**
     * Sets aside what the next attempt takes of the node. If that succeeds, {@link #perform}
     * follows in the same step.
     *
     * @param later runs once, in a later step, if it has not succeeded: when to ask again
     */
    default boolean reserve(Runnable later) {
      return true;
    }

    /**
     * Begins an attempt; {@code done} is to be response once what came of it, in a step of the
     * node.
     */
    void perform(Run run, Consumer<Outcome> done);

    /** The task is no longer this attempt's: it was cancelled, or is run elsewhere. */
    void revoked(Run run);
  }

  /**
   * One attempt at a task.
   *
   * @param attempt 1 for the first
   * @param attempts that there may be
   * @param time of day for which it is meant, in milliseconds since 1970; 0: none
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

  /** What came of an attempt. */
  sealed interface Outcome {
    /** It has succeeded. */
    record Done(Optional<Bytes> result) implements Outcome {}

    /** It has failed. */
    record Failed(String reason) implements Outcome {}

    /** It was never begun, and costs no attempt. */
    record Returned() implements Outcome {}
  }

  /**
   * What is known of a task.
   *
   * @param attempt the last one that has begun; 0: none has
   * @param reason in words: what it waits for, or why the last attempt failed; may be empty
   * @param body of a waiting, running or dead task; empty in a list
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
