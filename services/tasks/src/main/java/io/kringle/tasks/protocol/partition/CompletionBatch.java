package io.kringle.tasks.protocol.partition;

import io.kringle.RetryPolicy;
import io.kringle.TaskState;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.LostWork;
import io.kringle.replication.service.CollectionView;
import io.kringle.tasks.messages.QueueItem;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskItem.OpenTask;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.partition.PartitionState.Attempt;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Collects state changes of tasks into one replicated write: success, failure, cancellation,
 * expiry, and the retry or removal of dead tasks. Memory changes only if the leader accepts the
 * entry.
 */
final class CompletionBatch {

  private static final long POSTPONEMENT_MILLIS = 1_000;

  final CollectionView.WriteBatch draft;
  private final PartitionState partition;
  private final RetentionQueue outcomes;

  private final DispatchLimiter limiter;
  private final long now;

  private final Set<String> endedAttempts = new LinkedHashSet<>();
  private final Set<String> vacatedPositions = new LinkedHashSet<>();
  private final Map<String, OpenTask> queued = new LinkedHashMap<>();

  /** The attempts whose tasks return to their positions, latest first. */
  private final Deque<Attempt> restored = new ArrayDeque<>();

  private final List<RetentionQueue.Entry> newOutcomes = new ArrayList<>();
  private final List<String> newDead = new ArrayList<>();
  private final List<String> removedDead = new ArrayList<>();

  /** The change in the number of open tasks. */
  private int open;

  private long restoredBytes;

  CompletionBatch(PartitionState partition, RetentionQueue outcomes) {
    this.partition = partition;
    this.outcomes = outcomes;
    this.draft = partition.items.batch();
    this.limiter = new DispatchLimiter(partition);
    this.now = partition.now();
  }

  /** Records a worker's result, unless its attempt was superseded or has ended already. */
  void record(TaskMessage.AttemptResult result) {
    Optional.ofNullable(partition.attempts.get(result.id()))
        .filter(running -> running.claim().token() == result.token())
        .filter(running -> !endedAttempts.contains(running.id()))
        .flatMap(partition::load)
        .ifPresent(attempt -> record(result, attempt));
  }

  private void record(TaskMessage.AttemptResult result, Attempt attempt) {
    TaskItem.Claim claim = attempt.claim();
    if (result.isReturned()) {
      endAttempt(result.id());
      limiter.refund(claim, draft);
      restore(attempt);
      return;
    }
    if (result.reason().isPresent() && result.isLost()) {
      lose(attempt, result.reason().get());
    } else if (result.reason().isPresent()) {
      fail(
          attempt,
          result.reason().get(),
          result.isFinal(),
          false,
          result.retryMillis().orElseGet(() -> backOffMillis(attempt)));
    } else {
      endAttempt(result.id());
      leave(attempt.task(), claim.position());
      finish(attempt.task(), TaskState.DONE, claim.token(), claim.attempt(), "", result.result());
    }
    partition.runTime.record(result.micros());
  }

  private void restore(Attempt attempt) {
    restored.push(attempt);
    restoredBytes += attempt.task().bytes();
  }

  /** Returns whether the batch can take another task. A returned task takes memory, not space. */
  boolean hasCapacity() {
    return draft.hasCapacity() && restoredBytes <= TenantQueue.MAX_BYTES;
  }

  /** Fails the attempt of a worker whose lease has run out. */
  void lose(Attempt attempt) {
    lose(attempt, partition.workerNames.of(attempt.claim()) + " was lost while it held the task");
  }

  /** Deducts a lease from the back-off, so a task keeps its position unless it is lost often. */
  private void lose(Attempt attempt, String reason) {
    fail(
        attempt,
        reason,
        false,
        true,
        backOffMillis(attempt) - partition.config.workerLease().toMillis());
  }

  /** Schedules a retry after a delay in milliseconds, or marks the task dead. */
  private void fail(Attempt attempt, String reason, boolean isFinal, boolean isLost, long delay) {
    TaskItem.Claim claim = attempt.claim();
    OpenTask task = attempt.task().failed(claim.attempt(), reason, history(attempt.task()), isLost);
    if (LostWork.isCulprit(task.losses())) {
      partition.culprits.putNewest(task.id(), partition.context.now());
    }
    endAttempt(task.id());
    if (isFinal || claim.attempt() >= task.task().attempts()) {
      leave(task, claim.position());
      open--;
      PartitionKeys.unique(task.task()).ifPresent(draft::remove);
      draft.put(PartitionKeys.DEAD + task.id(), new TaskItem.DeadMarker(now, claim.token()));
      draft.put(PartitionKeys.DEAD_TASK + task.id(), task);
      newDead.add(task.id());
      return;
    }

    if (delay > 0) {
      vacate(task, claim.position());
      // The delay counts from the end of the current millisecond, so that it is never too short.
      requeue(task, now + delay + 1);
    } else {
      draft.put(PartitionKeys.TASK + claim.position(), task);
      restore(new Attempt(task, claim));
    }
  }

  /** Moves a waiting task to a time shortly after now, by the arc's clock. */
  void postpone(CollectionView.Found<OpenTask> task) {
    vacate(task.item(), task.key());
    requeue(task.item(), now + POSTPONEMENT_MILLIS);
  }

  /** Notes the end of a task, or of its running attempt. */
  private TaskItem.History history(OpenTask task) {
    PartitionState.Running running = partition.attempts.get(task.id());
    return task.history()
        .endedAt(
            partition.wallClock(),
            running == null ? task.history().worker() : partition.workerNames.of(running.claim()));
  }

  private long backOffMillis(Attempt attempt) {
    RetryPolicy policy =
        attempt
            .task()
            .task()
            .retries()
            .or(partition.metadata()::retries)
            .map(QueueItem.Retries::toApi)
            .orElseGet(partition.config.backoff()::policy);
    long max = policy.delayAfter(attempt.claim().attempt()).toMillis();
    long spread = (long) (max * policy.jitter());
    return max - spread + partition.context.random().nextLong(spread + 1);
  }

  /** Cancels or expires a task, wherever it is. Returns false if the task is not open. */
  boolean drop(String id, TaskState state, String reason) {
    Optional<String> position = partition.positionOf(id);
    Optional<OpenTask> task = position.flatMap(partition::taskAt);
    Optional<CollectionView.Found<OpenTask>> follower = partition.lanes.behind(id);
    PartitionState.Running running = partition.attempts.get(id);
    if (task.isPresent()) {
      if (running != null) {
        endAttempt(id);
      }
      leave(task.get(), position.orElseThrow());
    }
    follower.ifPresent(found -> Lanes.remove(draft, found));
    Optional<OpenTask> dropped = task.or(() -> follower.map(CollectionView.Found::item));
    int started = running == null ? 0 : running.claim().attempt();
    dropped.ifPresent(found ->
        finish(found, state, 0, Math.max(started, found.attempt()), reason, Optional.empty()));
    return dropped.isPresent();
  }

  /** Expires a waiting task, given with its item key. */
  void expire(CollectionView.Found<OpenTask> stored) {
    if (stored.key().startsWith(PartitionKeys.TASK)) {
      leave(stored.item(), stored.key().substring(1));
    } else {
      Lanes.remove(draft, stored);
    }
    finish(stored.item(), TaskState.EXPIRED, 0, 0, TaskCompleter.EXPIRED_REASON, Optional.empty());
  }

  /** Returns the id of the task that now holds the unique key of a dead task, if any. */
  Optional<String> conflictingTask(String deadId) {
    return partition
        .deadTask(deadId)
        .flatMap(task -> PartitionKeys.unique(task.task()))
        .flatMap(key -> partition.items.find(TaskItem.Pointer.class, key, draft))
        .map(TaskItem.Pointer::to);
  }

  /** Enqueues a dead task again. Returns false if it is not dead, or its unique key is taken. */
  boolean retryDead(String id) {
    Optional<OpenTask> found = partition.deadTask(id);
    if (found.isEmpty() || conflictingTask(id).isPresent()) {
      return false;
    }
    OpenTask task = found.get().reset(now);
    eraseDead(id);
    open++;
    PartitionKeys.unique(task.task())
        .ifPresent(key -> draft.put(key, new TaskItem.Pointer(id, task.task().fingerprint())));
    if (partition.enterLane(draft, task)) {
      requeue(task, now);
    }
    return true;
  }

  /** Removes a dead task. Returns false if there is none with this id. */
  boolean removeDead(String id) {
    boolean isDead =
        partition.items.find(TaskItem.DeadMarker.class, PartitionKeys.DEAD + id).isPresent();
    if (isDead) {
      eraseDead(id);
    }
    return isDead;
  }

  private void eraseDead(String id) {
    draft.remove(PartitionKeys.DEAD + id);
    draft.remove(PartitionKeys.DEAD_TASK + id);
    removedDead.add(id);
  }

  private void endAttempt(String id) {
    draft.remove(PartitionKeys.CLAIM + id);
    endedAttempts.add(id);
  }

  private void vacate(OpenTask task, String position) {
    draft.remove(PartitionKeys.TASK + position);
    vacatedPositions.add(position);
    if (!task.id().equals(position)) {
      draft.remove(PartitionKeys.MOVED + task.id());
    }
  }

  /** Removes a task from its position, and promotes the next task of its lane. */
  private void leave(OpenTask task, String position) {
    vacate(task, position);
    partition.culprits.remove(task.id());
    partition.lanes.leave(draft, task).ifPresent(next -> queued.put(next.id(), next));
  }

  private void requeue(OpenTask task, long due) {
    String position = partition.newPosition(task.task(), due);
    draft.put(PartitionKeys.TASK + position, task);
    draft.put(PartitionKeys.MOVED + task.id(), new TaskItem.Pointer(position));
    queued.put(position, task);
  }

  /** Stores an outcome. Only a successful task keeps its unique key, for the retention. */
  private void finish(
      OpenTask task,
      TaskState state,
      long token,
      int attempt,
      String reason,
      Optional<Bytes> result) {
    open--;
    Optional<String> unique = PartitionKeys.unique(task.task());
    if (state != TaskState.DONE) {
      unique.ifPresent(draft::remove);
      unique = Optional.empty();
    }
    TaskItem.TaskOutcome outcome =
        new TaskItem.TaskOutcome(
            state,
            now,
            token,
            attempt,
            task.task().attempts(),
            unique,
            reason,
            result.isPresent(),
            history(task));
    draft.put(PartitionKeys.OUTCOME + task.id(), outcome);
    result.ifPresent(
        bytes -> draft.put(PartitionKeys.OUTPUT + task.id(), new TaskItem.Output(bytes)));
    newOutcomes.add(new RetentionQueue.Entry(task.id(), outcome));
  }

  /** Proposes the batch as one log entry. Returns the failure if the leader rejects it. */
  Optional<Failure> propose() {
    outcomes.evict(draft, newOutcomes.size(), now);
    Optional<Failure> refusal = draft.isEmpty() ? Optional.empty() : partition.change(draft, open);
    if (refusal.isEmpty()) {
      endedAttempts.forEach(partition::ended);
      vacatedPositions.forEach(partition.fairQueue::remove);
      queued.forEach(partition::addWaiting);
      partition.requeues += queued.size() + restored.size();
      restored.forEach(attempt -> partition.restoreWaiting(attempt.position(), attempt.task()));
      outcomes.apply(draft, newOutcomes);
      newDead.forEach(id -> partition.dead.changed(id, 1));
      removedDead.forEach(id -> partition.dead.changed(id, -1));
    }
    return refusal;
  }
}
