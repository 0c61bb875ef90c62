package io.kringle.tasks.messages;

import io.kringle.Names;
import io.kringle.TaskFilter;
import io.kringle.TaskOptions;
import io.kringle.TaskState;
import io.kringle.common.Bytes;
import io.kringle.common.HandlerProgress;
import io.kringle.common.Ranges;
import io.kringle.common.RequestKey;
import io.kringle.node.spi.Envelope;
import io.kringle.replication.OutboxPosition;
import io.kringle.replication.service.ChargedRequest;
import io.kringle.replication.service.ClientProfile;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Added;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownFields;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The requests that enqueue, run and inspect the tasks of a partition, and their responses. */
public sealed interface TaskMessage extends Message {
  /** The maximum number of tasks in one message. */
  int MAX_TASKS = 512;

  /** The reason for waiting of a task that no worker requests. */
  String NO_WORKERS = "the queue has no workers";

  /** A request that names the queue whose partition it is sent to. */
  interface OfQueue extends ChargedRequest {
    String queue();

    @Override
    default String target() {
      return "queues/" + queue();
    }
  }

  /**
   * Enqueues tasks.
   *
   * @param generation the generation of the layout by which the tasks were routed
   * @param positions those of the tasks that come from an outbox
   */
  record Enqueue(
      String queue,
      long generation,
      List<NewTask> tasks,
      List<OutboxPosition.InBatch> positions,
      @Added Optional<List<KeyInBatch>> keys)
      implements TaskMessage, LeaderRequest<EnqueueResponse>, OfQueue {
    public Enqueue {
      Names.check(queue);
      Ranges.number("generation", generation);

      tasks.forEach(task -> TaskFields.requestedStart(task.at()));
      tasks = Ranges.atMost("tasks", MAX_TASKS, tasks);
      positions = Ranges.atMost("positions", tasks.size(), positions);
      Ranges.atMost("the number of keys", tasks.size(), keys.map(List::size).orElse(0));
    }

    /** Creates a request for tasks without idempotency keys. */
    public Enqueue(
        String queue,
        long generation,
        List<NewTask> tasks,
        List<OutboxPosition.InBatch> positions) {
      this(queue, generation, tasks, positions, Optional.empty());
    }

    /** Returns the idempotency keys by the index of their tasks. */
    public Map<Integer, RequestKey> keysByIndex() {
      Map<Integer, RequestKey> found = new TreeMap<>();
      keys.ifPresent(all -> all.forEach(each -> found.put(each.index(), each.key())));
      return found;
    }

    /** Creates a request for tasks that come from no outbox. */
    public Enqueue(String queue, long generation, List<NewTask> tasks) {
      this(queue, generation, tasks, List.of());
    }
  }

  /** The idempotency key of the task at an index of a request. */
  record KeyInBatch(int index, RequestKey key) {}

  /** The response to {@link Enqueue}. */
  sealed interface EnqueueResponse extends Message {}

  /** No task was added, because the layout that the producer knows is replaced or being deleted. */
  record StaleLayout() implements TaskMessage, EnqueueResponse {}

  /** The tasks are committed. */
  record Enqueued(List<Accepted> tasks) implements TaskMessage, EnqueueResponse {
    public Enqueued {
      tasks = List.copyOf(tasks);
    }
  }

  /**
   * Requests tasks for a worker, and renews the worker's claims.
   *
   * @param profile present if the node is a client
   * @param session identifies the worker; the upper half is the boot id of its node
   * @param slots the maximum number of tasks to dispatch
   * @param waits whether the leader holds the request until a task can start; without slots, the
   *     response then only reports the backlog
   * @param holding the tokens of the attempts that are running or have unacknowledged results
   */
  record PollRequest(
      String queue,
      Id node,
      Optional<ClientProfile> profile,
      long session,
      int slots,
      boolean waits,
      List<Long> holding,
      @Added boolean isAvoided)
      implements TaskMessage, LeaderRequest<PollResponse>, OfQueue {
    public PollRequest {
      Names.check(queue);
      Ranges.within("slots", slots, 0, MAX_TASKS);
      holding = List.copyOf(holding);
    }

    /** Creates the poll of a worker that has not {@linkplain HandlerProgress stalled}. */
    public PollRequest(
        String queue,
        Id node,
        Optional<ClientProfile> profile,
        long session,
        int slots,
        boolean waits,
        List<Long> holding) {
      this(queue, node, profile, session, slots, waits, holding, false);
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
      QueueItem.Layout.checkPartitions(partitions);
      assignments = List.copyOf(assignments);
      revoked = List.copyOf(revoked);
    }
  }

  /** Reports the results of attempts. Those of superseded attempts are ignored. */
  record ReportResults(String queue, List<AttemptResult> attempts)
      implements TaskMessage, LeaderRequest<Ack>, OfQueue {
    public ReportResults {
      Names.check(queue);
      attempts = Ranges.atMost("attempts", MAX_TASKS, attempts);
    }
  }

  /** Requests the state of one task. The page is empty if the partition does not know it. */
  record FindTask(String queue, String id)
      implements TaskMessage, LeaderRequest<TaskPage>, OfQueue {
    public FindTask {
      Names.check(queue);
      TaskFields.id(id);
    }
  }

  /** Cancels a task, or retries a dead one. */
  record CancelOrRetry(String queue, String id, boolean retries)
      implements TaskMessage, LeaderRequest<Ack>, OfQueue {
    public CancelOrRetry {
      Names.check(queue);
      TaskFields.id(id);
    }
  }

  /** Confirms a change; {@code isApplied} is false if its target did not exist. */
  record Ack(boolean isApplied) implements TaskMessage {}

  /** Removes a dead task. */
  record RemoveDead(String queue, String id) implements TaskMessage, LeaderRequest<Ack>, OfQueue {
    public RemoveDead {
      Names.check(queue);
      TaskFields.id(id);
    }
  }

  /** Requests a {@link TaskPage} of the tasks after an id, or from the start if it is empty. */
  record ListTasks(String queue, TaskFilter kind, String after, int max)
      implements TaskMessage, LeaderRequest<TaskPage>, OfQueue {
    public ListTasks {
      Names.check(queue);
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
      Optional<QueueItem.Retries> retries,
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

    /** Returns the hash that tells a retry from another task with the same unique key. */
    public long fingerprint() {
      return RequestKey.fingerprintOf(Envelope.open(body).payload());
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

  /** An enqueued task; {@code isNew} is false if its unique key or outbox position was taken. */
  record Accepted(String id, boolean isNew) {
    /** Stands for a task that was not added, because its outbox position is stale. */
    public static final Accepted STALE = new Accepted("", false);

    /** The task was not added, because its idempotency or unique key belongs to another. */
    public static final Accepted KEY_USED = new Accepted("", true);

    public Accepted {
      TaskFields.id(id);
    }
  }

  /** An attempt assigned to a worker. */
  record Assignment(
      String id,
      long token,
      Bytes body,
      int attempt,
      int attempts,
      long at,
      long timeout,
      long enqueued) {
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
   * @param isLost whether the attempt failed because the process that ran it went away
   */
  record AttemptResult(
      String id,
      long token,
      Optional<String> reason,
      Optional<Bytes> result,
      boolean isReturned,
      long micros,
      boolean isFinal,
      Optional<Long> retryMillis,
      boolean isLost) {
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

  /**
   * The status of a task; {@code headers} is the {@link Envelope} of its body without the payload.
   */
  record TaskInfo(
      String id,
      TaskState state,
      int attempt,
      int attempts,
      String reason,
      Optional<Bytes> result,
      Optional<Bytes> body,
      Bytes headers,
      TaskItem.History history) {
    /** Returns a copy with the worker that runs the task. */
    public TaskInfo on(String worker) {
      return new TaskInfo(
          id,
          state,
          attempt,
          attempts,
          reason,
          result,
          body,
          headers,
          history.endedAt(history.ended(), worker));
    }

    /** Returns a copy for a list, which would be too large with bodies. */
    public TaskInfo withoutBody() {
      return new TaskInfo(
          id, state, attempt, attempts, reason, result, Optional.empty(), headers, history);
    }
  }
}
