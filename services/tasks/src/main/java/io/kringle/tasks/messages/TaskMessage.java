package io.kringle.tasks.messages;

import io.kringle.Names;
import io.kringle.TaskFilter;
import io.kringle.TaskOptions;
import io.kringle.TaskState;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownFields;
import io.kringle.tasks.BulkAction;
import java.util.List;
import java.util.Optional;

/** The requests to the leader of a queue partition, and its responses. */
public sealed interface TaskMessage extends Message {
  /** The maximum number of tasks in one message. */
  int MAX_TASKS = 512;

  /** The reason for waiting of a task that no worker requests. */
  String NO_WORKERS = "the queue has no workers";

  /** The reason for rejecting a schedule whose task is not {@link NewTask#isRepeatable}. */
  String NOT_REPEATABLE =
      "the tasks of a schedule cannot have a delay, a start time, a unique key or a lane";

  /** A request that names the queue whose partition it is sent to. */
  interface OfQueue {
    String queue();
  }

  /**
   * Enqueues tasks.
   *
   * @param generation the generation of the layout by which the tasks were routed
   */
  record Enqueue(String queue, long generation, List<NewTask> tasks)
      implements TaskMessage, LeaderRequest<EnqueueResponse>, OfQueue {
    public Enqueue {
      Names.check(queue);
      Ranges.number("generation", generation);

      tasks.forEach(task -> TaskFields.requestedStart(task.at()));
      tasks = Ranges.atMost("tasks", MAX_TASKS, tasks);
    }
  }

  /** The response to {@link Enqueue}. */
  sealed interface EnqueueResponse extends Message {}

  /** No task was added, because the layout that the producer knows is replaced or being deleted. */
  record StaleLayout() implements TaskMessage, EnqueueResponse {}

  /**
   * Asks the first partition to create the queue. Answered by {@link CurrentLayout}, which is that
   * of the existing queue if there is one.
   */
  record CreateQueue(String queue, int partitions)
      implements TaskMessage, LeaderRequest<CurrentLayout>, OfQueue {
    public CreateQueue {
      Names.check(queue);
      TaskItem.Layout.checkPartitions(partitions);
    }
  }

  /** Asks the first partition for the layout of the queue. */
  record GetLayout() implements TaskMessage, LeaderRequest<CurrentLayout> {}

  /** The committed layout of a queue. */
  record CurrentLayout(TaskItem.Layout layout) implements TaskMessage {}

  /** The tasks are committed. */
  record Enqueued(List<Accepted> tasks) implements TaskMessage, EnqueueResponse {
    public Enqueued {
      tasks = List.copyOf(tasks);
    }
  }

  /**
   * Requests tasks for a worker, and renews the worker's claims.
   *
   * @param session identifies the worker; the upper half is the boot id of its node
   * @param slots the maximum number of tasks to dispatch
   * @param waits whether the leader holds the request until a task can start; without slots, the
   *     response then only reports the backlog
   * @param holding the tokens of the attempts that are running or have unacknowledged results
   */
  record PollRequest(
      String queue, Id node, long session, int slots, boolean waits, List<Long> holding)
      implements TaskMessage, LeaderRequest<PollResponse>, OfQueue {
    public PollRequest {
      Names.check(queue);
      Ranges.within("slots", slots, 0, MAX_TASKS);
      holding = List.copyOf(holding);
    }
  }

  /**
   * The response to a {@link PollRequest}.
   *
   * @param revoked the held tokens that are no longer valid
   * @param hasBacklog whether more tasks may be able to start now
   * @param partitions the queue's number of partitions; meaningful from the first partition only
   */
  record PollResponse(
      List<Assignment> assignments, List<Long> revoked, boolean hasBacklog, int partitions)
      implements TaskMessage {
    public PollResponse {
      TaskItem.Layout.checkPartitions(partitions);
      assignments = List.copyOf(assignments);
      revoked = List.copyOf(revoked);
    }
  }

  /** Reports the results of attempts. */
  record ReportResults(String queue, List<AttemptResult> attempts)
      implements TaskMessage, LeaderRequest<ResultsAck>, OfQueue {
    public ReportResults {
      Names.check(queue);
      attempts = Ranges.atMost("attempts", MAX_TASKS, attempts);
    }
  }

  /** Confirms that the results are committed. Results of superseded attempts were ignored. */
  record ResultsAck() implements TaskMessage {}

  /** Requests the state of one task. */
  record FindTask(String id) implements TaskMessage, LeaderRequest<FindTaskResponse> {
    public FindTask {
      TaskFields.id(id);
    }
  }

  /** The state of a task; empty if the partition does not know it. */
  record FindTaskResponse(Optional<TaskInfo> task) implements TaskMessage {}

  /** Cancels a task, or retries a dead one. */
  record CancelOrRetry(String id, boolean retries) implements TaskMessage, LeaderRequest<Ack> {
    public CancelOrRetry {
      TaskFields.id(id);
    }
  }

  /** Confirms a change; {@code isApplied} is false if its target did not exist. */
  record Ack(boolean isApplied) implements TaskMessage {}

  /** Removes a dead task. */
  record RemoveDead(String id) implements TaskMessage, LeaderRequest<Ack> {
    public RemoveDead {
      TaskFields.id(id);
    }
  }

  /** Requests the {@link JobStatus} of a partition. */
  record GetJob() implements TaskMessage, LeaderRequest<JobStatus> {}

  /**
   * Starts a bulk job. Answered by {@link JobStatus}, which shows whether it has started.
   *
   * @param after the number of the latest job; the request is ignored if there is a later one
   * @param id by which the caller recognizes its job
   */
  record StartJob(long after, long id, BulkAction action)
      implements TaskMessage, LeaderRequest<JobStatus> {
    public StartJob {
      Ranges.number("after", after);
    }
  }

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
  record DeletePartition(String queue, long generation)
      implements TaskMessage, LeaderRequest<Ack>, OfQueue {
    public DeletePartition {
      Names.check(queue);
      Ranges.number("generation", generation);
    }
  }

  /** Requests the {@link TaskCounts} of a partition. */
  record CountTasks() implements TaskMessage, LeaderRequest<TaskCounts> {}

  /**
   * The statistics of a partition.
   *
   * @param open the number of tasks without an outcome, including running tasks
   * @param nodes the nodes that have workers
   * @param oldest the milliseconds for which the oldest waiting task has been due
   * @param isLimited whether the limits keep tasks from starting
   * @param partitions the queue's number of partitions; 1 from all but the first partition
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
      int partitions,
      Optional<TaskItem.Retries> retries)
      implements TaskMessage {
    public TaskCounts {
      nodes = List.copyOf(nodes);
    }
  }

  /** Requests a {@link TaskPage} of the tasks after an id, or from the start if it is empty. */
  record ListTasks(TaskFilter kind, String after, int max)
      implements TaskMessage, LeaderRequest<TaskPage> {
    public ListTasks {
      TaskFields.id(after);
      Ranges.within("max", max, 0, MAX_TASKS);
    }
  }

  /** One page of a list of tasks. */
  record TaskPage(List<TaskInfo> tasks) implements TaskMessage {
    public TaskPage {
      tasks = List.copyOf(tasks);
    }
  }

  /** Pauses or resumes a partition. */
  record SetPaused(String queue, boolean isPaused)
      implements TaskMessage, LeaderRequest<Ack>, OfQueue {
    public SetPaused {
      Names.check(queue);
    }
  }

  /** Sets or removes the limits of a partition. */
  record SetLimits(String queue, Optional<TaskItem.Limits> limits)
      implements TaskMessage, LeaderRequest<Ack>, OfQueue {
    public SetLimits {
      Names.check(queue);
    }
  }

  /** Sets or removes the retry policy of a partition. */
  record SetRetries(String queue, Optional<TaskItem.Retries> retries)
      implements TaskMessage, LeaderRequest<Ack>, OfQueue {
    public SetRetries {
      Names.check(queue);
    }
  }

  /** Creates or replaces a schedule. */
  record PutSchedule(
      String queue, String name, String times, int missed, boolean overlaps, NewTask task)
      implements TaskMessage, LeaderRequest<SchedulePage>, OfQueue {
    public PutSchedule {
      Names.check(queue);
      TaskFields.schedule(name, times, missed);
    }
  }

  /** Requests the schedule with this name. */
  record FindSchedule(String name) implements TaskMessage, LeaderRequest<SchedulePage> {
    public FindSchedule {
      Names.check(name);
    }
  }

  /** Requests a page of the schedules whose names follow this one; an empty page is the last. */
  record ListSchedules(String after) implements TaskMessage, LeaderRequest<SchedulePage> {
    public ListSchedules {
      Ranges.length("the cursor", after, Names.MAX_BYTES);
    }
  }

  /** One page of a list of schedules. */
  record SchedulePage(List<ScheduleInfo> schedules) implements TaskMessage {
    public SchedulePage {
      schedules = List.copyOf(schedules);
    }
  }

  /** Removes, pauses or resumes a schedule. */
  record UpdateSchedule(String name, boolean ends, boolean isPaused)
      implements TaskMessage, LeaderRequest<Ack> {
    public UpdateSchedule {
      Names.check(name);
    }
  }

  /**
   * A task to be enqueued. All times are in milliseconds.
   *
   * @param at the earliest start, since the epoch; 0 for none
   * @param expireAfter 0 for no expiry
   * @param lane empty for no lane
   * @param retries empty for the queue's retry policy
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
      String lane,
      Optional<TaskItem.Retries> retries,
      UnknownFields unknown) {
    public NewTask {
      TaskFields.body(body);
      unique.ifPresent(key -> TaskFields.key("a unique key", key));
      TaskFields.key("a tenant", tenant);
      TaskFields.priority(priority);
      TaskFields.attempts("attempts", attempts, 1);
      TaskFields.millis("delay", delay, 0);
      Ranges.number("at", at);
      TaskFields.millis("expireAfter", expireAfter, 0);
      TaskFields.millis("timeout", timeout, 1);
      TaskFields.key("a lane", lane);
      unknown.checkSize();
    }

    /** Returns whether a schedule can repeat this task. */
    public boolean isRepeatable() {
      return delay == 0 && at == 0 && unique.isEmpty() && lane.isEmpty();
    }

    /** Returns the size of the fields whose length the caller chooses. */
    public long bytes() {
      long chars = (long) unique.orElse("").length() + tenant.length() + lane.length();
      return body.size()
          + 2 * chars
          + unknown.bytes()
          + retries.map(policy -> policy.unknown().bytes()).orElse(0L);
    }

    /** Returns a copy with another body. */
    public NewTask withBody(Bytes other) {
      return new NewTask(
          other,
          unique,
          tenant,
          priority,
          attempts,
          delay,
          at,
          expireAfter,
          timeout,
          lane,
          retries,
          unknown);
    }

    /** Returns a copy with this start time and no delay. */
    public NewTask at(long time) {
      return new NewTask(
          body,
          unique,
          tenant,
          priority,
          attempts,
          0,
          time,
          expireAfter,
          timeout,
          lane,
          retries,
          unknown);
    }
  }

  /** An enqueued task; {@code isNew} is false if its unique key was taken. */
  record Accepted(String id, boolean isNew) {
    public Accepted {
      TaskFields.id(id);
    }
  }

  /** An attempt assigned to a worker. */
  record Assignment(
      String id, long token, Bytes body, int attempt, int attempts, long at, long timeout) {
    public Assignment {
      TaskFields.id(id);
    }
  }

  /**
   * The result of an attempt.
   *
   * @param reason the failure, truncated to 1 024 characters; empty if none
   * @param isReturned whether the attempt never started
   * @param micros the run time
   * @param isFinal whether the failure rules out further attempts
   * @param retryMillis the delay that replaces that of the retry policy
   */
  record AttemptResult(
      String id,
      long token,
      Optional<String> reason,
      Optional<Bytes> result,
      boolean isReturned,
      long micros,
      boolean isFinal,
      Optional<Long> retryMillis) {
    public AttemptResult {
      result.ifPresent(TaskFields::result);
      Ranges.number("micros", micros);
      TaskFields.id(id);
      reason =
          reason.map(
              text -> text.substring(0, Math.min(TaskFields.MAX_REASON_LENGTH, text.length())));
      retryMillis =
          retryMillis.map(
              millis -> Math.max(0, Math.min(TaskOptions.MAX_DURATION.toMillis(), millis)));
    }

    /** Returns the approximate encoded size. */
    public int bytes() {
      return 3 * reason.map(String::length).orElse(0) + result.map(Bytes::size).orElse(0);
    }
  }

  /** The status of a task. */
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
   * The status of a schedule.
   *
   * @param next the next occurrence in epoch milliseconds; 0 if there is none
   * @param last the latest occurrence that got a task; 0 if there was none
   * @param reason the reason why no task is being enqueued now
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
      String reason) {
    public ScheduleInfo {
      Names.check(name);
    }
  }
}
