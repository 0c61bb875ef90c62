package io.kringle.tasks.messages;

import io.kringle.TaskFilter;
import io.kringle.TaskState;
import io.kringle.ring.Added;
import io.kringle.ring.Bytes;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownFields;
import io.kringle.tasks.BulkAction;
import java.util.List;
import java.util.Optional;

/**
 * What nodes ask the leader of a part of a queue, and what it replies. Each request may come
 * several times, and to several leaders.
 */
public sealed interface TaskMessage extends Message {
  /** So many tasks are in one message at the most. */
  int MAX_TASKS = 512;

  /**
   * Tasks to be added.
   *
   * @param generation of the layout by which the tasks were routed
   * @param session drawn by the asking node when it started
   * @param number of this request in the session; the one before it has its reply
   */
  record Enqueue(String queue, long generation, long session, long number, List<NewTask> tasks)
      implements TaskMessage {
    /** Checks the number of tasks, and copies the list. */
    public Enqueue {
      requireAtMost(MAX_TASKS, tasks.size());
      tasks = List.copyOf(tasks);
    }
  }

  /** No task was added, because the queue has a newer layout than the producer knows. */
  record StaleLayout() implements TaskMessage {}

  /**
   * Asks the first partition to create the queue. Answered by {@link CurrentLayout}, which is that
   * of the existing queue if there is one.
   */
  record CreateQueue(String queue, int partitions) implements TaskMessage {
    /** Checks the range. */
    public CreateQueue {
      TaskItem.Layout.checkPartitions(partitions);
    }
  }

  /** Asks the first partition for the layout of the queue. */
  record GetLayout() implements TaskMessage {}

  /** The committed layout of a queue. */
  record CurrentLayout(TaskItem.Layout layout) implements TaskMessage {}

  /** They are there. */
  record Enqueued(List<Accepted> tasks) implements TaskMessage {
    /** Copies the list. */
    public Enqueued {
      tasks = List.copyOf(tasks);
    }
  }

  /**
   * Requests tasks for a worker, and renews the claims that the worker holds.
   *
   * @param node the id of the asking node
   * @param session one for each time that the node began to work on the queue; in its upper half is
   *     what the node drew when it started
   * @param slots the maximum number of tasks to dispatch
   * @param waits whether the leader holds the request until a task can start; with no room, the
   *     response then only queries the backlog
   * @param holding the tokens of all tasks of this part that it works on, or has an outcome of that
   *     is not acknowledged
   */
  record PollRequest(
      String queue, Id node, long session, int slots, boolean waits, List<Long> holding)
      implements TaskMessage {
    /** Checks the range, and copies the list. */
    public PollRequest {
      requireAtMost(MAX_TASKS, slots);
      holding = List.copyOf(holding);
    }
  }

  /**
   * Tasks to be run.
   *
   * @param revoked tokens among those that the node held which stand for nothing any more
   * @param hasBacklog whether more tasks may be able to start now
   * @param partitions of the queue; meaningful from the first partition only
   */
  record PollResponse(
      List<Assignment> assignments, List<Long> revoked, boolean hasBacklog, int partitions)
      implements TaskMessage {
    /** Checks the range, and copies the lists. */
    public PollResponse {
      TaskItem.Layout.checkPartitions(partitions);
      assignments = List.copyOf(assignments);
      revoked = List.copyOf(revoked);
    }
  }

  /** What came of attempts. */
  record ReportResults(String queue, List<AttemptResult> attempts) implements TaskMessage {
    /** Checks the number, and copies the list. */
    public ReportResults {
      requireAtMost(MAX_TASKS, attempts.size());
      attempts = List.copyOf(attempts);
    }
  }

  /** It is written down; attempts that were superseded by others did not count. */
  record ResultsAck() implements TaskMessage {}

  /** What is known of a task? */
  record FindTask(String id) implements TaskMessage {}

  /** This is. */
  record FindTaskResponse(Optional<TaskInfo> task) implements TaskMessage {}

  /** A task is to be cancelled, or a dead one to begin anew. */
  record CancelOrRetry(String id, boolean retries) implements TaskMessage {}

  /** Whether there was one such. */
  record Ack(boolean isApplied) implements TaskMessage {}

  /** Removes a dead task. Answered by {@link Ack}. */
  record RemoveDead(String id) implements TaskMessage {}

  /** Requests the {@link JobStatus} of a partition. */
  record GetJob() implements TaskMessage {}

  /**
   * Starts a bulk job. Answered by {@link JobStatus}, which shows whether it has started.
   *
   * @param after the number of the latest job; the request is ignored if there is a later one
   * @param id by which the caller recognizes its job
   */
  record StartJob(long after, long id, BulkAction action) implements TaskMessage {}

  /**
   * The latest bulk job of a partition.
   *
   * @param exists whether the partition belongs to a queue
   * @param stalled why the job makes no progress; empty if it does
   */
  record JobStatus(TaskItem.Job job, boolean exists, Optional<String> stalled)
      implements TaskMessage {}

  /**
   * Sent by the first partition to the others until {@link Ack} says that they are deleted.
   *
   * @param generation of the layout after the deletion
   */
  record DeletePartition(String queue, long generation) implements TaskMessage {}

  /** What waits in this part, and what is run? */
  record CountTasks() implements TaskMessage {}

  /**
   * This is.
   *
   * @param open tasks without an outcome, those that are being run among them
   * @param nodes that work on it
   * @param oldest for how many milliseconds the first waiting task has been due
   * @param isLimited whether tasks wait because of the limits
   * @param partitions of the queue, from the first partition; 1 from the others
   */
  record TaskCounts(
      long open,
      long running,
      long dead,
      List<Id> nodes,
      long oldest,
      boolean isPaused,
      Optional<TaskItem.Limits> limits,
      boolean isLimited,
      int partitions)
      implements TaskMessage {
    /** Copies the list. */
    public TaskCounts {
      nodes = List.copyOf(nodes);
    }
  }

  /**
   * Which tasks are there?
   *
   * @param after the ids behind this one; empty: the first
   */
  record ListTasks(TaskFilter kind, String after, int max) implements TaskMessage {
    /** Checks the range. */
    public ListTasks {
      requireAtMost(MAX_TASKS, max);
    }
  }

  /** These. */
  record TaskPage(List<TaskInfo> tasks) implements TaskMessage {
    /** Copies the list. */
    public TaskPage {
      tasks = List.copyOf(tasks);
    }
  }

  /** No task is to begin, or tasks are again. Answered by {@link Ack}. */
  record SetPaused(String queue, boolean isPaused) implements TaskMessage {}

  /**
   * So many tasks of a queue may run and begin from now on. Answered by {@link Ack}.
   *
   * @param limits empty: any number
   */
  record SetLimits(String queue, Optional<TaskItem.Limits> limits) implements TaskMessage {}

  /** Tasks are to be added again and again. Answered by {@link SchedulePage}. */
  record PutSchedule(
      String queue, String name, String times, int missed, boolean overlaps, NewTask task)
      implements TaskMessage {}

  /** Requests the schedule with this name. */
  record FindSchedule(String name) implements TaskMessage {}

  /** Requests a page of the schedules whose names follow this one; an empty page is the last. */
  record ListSchedules(String after) implements TaskMessage {}

  /** This. */
  record SchedulePage(List<ScheduleInfo> schedules) implements TaskMessage {
    /** Copies the list. */
    public SchedulePage {
      schedules = List.copyOf(schedules);
    }
  }

  /** A schedule is to end, to pause, or to go on. Answered by {@link Ack}. */
  record UpdateSchedule(String name, boolean ends, boolean isPaused) implements TaskMessage {}

  /** Not now, and nothing was done. */
  record Rejected(Failure.Kind kind, String reason) implements TaskMessage {}

  /**
   * A task that is to be added.
   *
   * @param delay in milliseconds
   * @param at time of day before which it does not begin, in milliseconds since 1970; 0: none
   * @param expireAfter in milliseconds; 0: for ever
   * @param timeout in milliseconds
   * @param lane tasks of the same one run one after the other; empty: none
   */
  record NewTask(
      Bytes body,
      Optional<String> unique,
      String tenant,
      int priority,
      int attempts,
      long delay,
      long at,
      long expireAfter,
      long timeout,
      @Added String lane,
      @Added UnknownFields unknown) {
    /** The same for a time of day; 0: for none. */
    public NewTask at(long time) {
      return new NewTask(
          body, unique, tenant, priority, attempts, 0, time, expireAfter, timeout, lane, unknown);
    }
  }

  /** A task that is there. */
  record Accepted(String id, boolean isNew) {}

  /** A task that a node is to run. */
  record Assignment(
      String id, long token, Bytes body, int attempt, int attempts, long at, long timeout) {}

  /**
   * What came of an attempt.
   *
   * @param reason it has failed, cut off after {@value #MAX_REASON_LENGTH} characters; empty: it
   *     has not
   * @param isReturned whether it was never begun
   * @param micros how long it took
   */
  record AttemptResult(
      String id,
      long token,
      Optional<String> reason,
      Optional<Bytes> result,
      boolean isReturned,
      long micros) {
    private static final int MAX_REASON_LENGTH = 1_024;

    /** Cuts the reason off. */
    public AttemptResult {
      reason = reason.map(text -> text.substring(0, Math.min(MAX_REASON_LENGTH, text.length())));
    }

    /** How much it takes in a message, roughly. */
    public int bytes() {
      return 3 * reason.map(String::length).orElse(0) + result.map(Bytes::size).orElse(0);
    }
  }

  /** What is known of a task. */
  record TaskInfo(
      String id,
      TaskState state,
      int attempt,
      int attempts,
      String reason,
      Optional<Bytes> result,
      Optional<Bytes> body) {
    /** Returns a copy for a list, which would be too large with bodies. */
    public TaskInfo withoutBody() {
      return new TaskInfo(id, state, attempt, attempts, reason, result, Optional.empty());
    }
  }

  /**
   * A schedule.
   *
   * @param next when it adds a task next, in milliseconds since 1970; 0: never
   * @param last the time for which it has last; 0: it has not yet
   * @param reason it adds no task now, in words
   */
  record ScheduleInfo(
      String name,
      String times,
      boolean isPaused,
      long next,
      long last,
      String lastTask,
      long added,
      long skipped,
      @Added String reason) {}

  private static void requireAtMost(int max, int count) {
    if (count < 0 || count > max) {
      throw new IllegalArgumentException(count + " is not 0 to " + max);
    }
  }
}
