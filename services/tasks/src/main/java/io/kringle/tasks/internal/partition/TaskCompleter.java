package io.kringle.tasks.internal.partition;

import io.kringle.TaskState;
import io.kringle.replication.collection.CollectionContext;
import io.kringle.replication.collection.CollectionView;
import io.kringle.ring.Bytes;
import io.kringle.ring.Failure;
import io.kringle.ring.Message;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Decides what becomes of attempts and their tasks. An attempt counts only by its token: one that
 * was superseded changes nothing, so a task has one outcome. One that failed is followed by another
 * after a pause, or the task is dead.
 *
 * <p>Outcomes are kept for {@link #KEPT_FOR}, up to {@value #MAX_KEPT} of a partition, and so are
 * their unique keys. Dead tasks that are not retried are kept for as long, up to as many.
 */
final class TaskCompleter {
  /** So many outcomes of a partition are kept. */
  static final int MAX_KEPT = 10_000;

  /** Why a task has expired. */
  static final String LATE = "it did not begin in time";

  private static final Duration KEPT_FOR = Duration.ofDays(7);
  private static final long FIRST_PAUSE = Duration.ofSeconds(1).toMillis();
  private static final long MAX_PAUSE = Duration.ofMinutes(10).toMillis();
  private static final int DOUBLINGS = 10;

  private final PartitionState partition;

  /** The keys of outcomes that are kept, the oldest first. */
  private final Deque<Kept> ended = new ArrayDeque<>();

  private final Deque<Kept> dead = new ArrayDeque<>();

  /** Something that is kept until there is too much of it, and what goes with it. */
  private record Kept(String key, long at, List<String> others) {}

  TaskCompleter(PartitionState partition) {
    this.partition = partition;

    TreeMap<Long, Set<Kept>> byAge = new TreeMap<>();
    for (CollectionView.Found<TaskItem.TaskOutcome> each :
        partition.items.from(
            TaskItem.TaskOutcome.class,
            PartitionKeys.OUTCOME,
            PartitionKeys.OUTCOME,
            Integer.MAX_VALUE)) {
      byAge
          .computeIfAbsent(each.item().at(), none -> new LinkedHashSet<>())
          .add(kept(each.key().substring(1), each.item()));
    }
    byAge.values().forEach(ended::addAll);
    byAge.clear();
    for (CollectionView.Found<TaskItem.DeadMarker> each :
        partition.items.from(
            TaskItem.DeadMarker.class, PartitionKeys.DEAD, PartitionKeys.DEAD, Integer.MAX_VALUE)) {
      byAge
          .computeIfAbsent(each.item().at(), none -> new LinkedHashSet<>())
          .add(dead(each.key().substring(1), each.item().at()));
    }
    byAge.values().forEach(dead::addAll);
  }

  private static Kept kept(String id, TaskItem.TaskOutcome end) {
    List<String> others = new ArrayList<>(end.unique().stream().toList());
    if (end.hasOutput()) {
      others.add(PartitionKeys.OUTPUT + id);
    }
    return new Kept(PartitionKeys.OUTCOME + id, end.at(), others);
  }

  private static Kept dead(String id, long at) {
    return new Kept(PartitionKeys.DEAD + id, at, List.of(PartitionKeys.DEAD_TASK + id));
  }

  /** What is changed together, and what follows from it in memory. */
  private final class Decision {
    final CollectionView.WriteBatch draft = partition.items.draft();
    final Map<String, TaskItem.OpenTask> waiting = new LinkedHashMap<>();
    final Set<String> over = new LinkedHashSet<>();
    final Set<String> gone = new LinkedHashSet<>();

    /** Attempts whose tasks go back to their positions, the last one first. */
    final Deque<PartitionState.Attempt> restored = new ArrayDeque<>();

    final DispatchLimiter limiter = new DispatchLimiter(partition);

    /** How many tasks without an outcome there are more. */
    int open;

    final Deque<Kept> newlyEnded = new ArrayDeque<>();
    final Deque<Kept> newlyDead = new ArrayDeque<>();
    final long now = partition.now();

    /** The keys of tasks that are no longer dead. */
    final Set<String> undead = new HashSet<>();

    /** The task lies at its position no more. */
    void remove(TaskItem.OpenTask task, String position) {
      draft.remove(PartitionKeys.TASK + position);
      gone.add(position);
      if (!task.id().equals(position)) {
        draft.remove(PartitionKeys.MOVED + task.id());
      }
    }

    /** The task has had its turn: the next one of its lane has it. */
    void leave(TaskItem.OpenTask task, String position) {
      remove(task, position);
      partition.lanes.leave(draft, task).ifPresent(next -> waiting.put(next.id(), next));
    }

    /** The task has this outcome; the caller has taken it from where it lay. */
    void end(
        TaskItem.OpenTask task,
        TaskState state,
        long token,
        int attempt,
        String reason,
        Optional<Bytes> result) {
      open--;
      boolean staysUnique = state == TaskState.DONE;
      Optional<String> unique = PartitionKeys.unique(task.task());
      unique.filter(key -> !staysUnique).ifPresent(draft::remove);
      TaskItem.TaskOutcome end =
          new TaskItem.TaskOutcome(
              state,
              now,
              token,
              attempt,
              task.task().attempts(),
              unique.filter(each -> staysUnique),
              reason,
              result.isPresent());
      draft.put(PartitionKeys.OUTCOME + task.id(), end);
      result.ifPresent(
          output -> draft.put(PartitionKeys.OUTPUT + task.id(), new TaskItem.Output(output)));
      newlyEnded.add(kept(task.id(), end));
    }

    /**
     * An attempt came to nothing: another follows, or none.
     *
     * @param waited for how long the task has been waiting for it in vain
     */
    void failed(PartitionState.Attempt attempt, String reason, Duration waited) {
      TaskItem.OpenTask task = attempt.task();
      String position = attempt.position();
      TaskItem.Claim claim = attempt.claim();
      over(task.id());
      if (claim.attempt() >= task.task().attempts()) {
        leave(task, position);
        open--;
        PartitionKeys.unique(task.task()).ifPresent(draft::remove);
        draft.put(PartitionKeys.DEAD + task.id(), new TaskItem.DeadMarker(now, claim.token()));
        draft.put(PartitionKeys.DEAD_TASK + task.id(), task.failed(claim.attempt(), reason));
        newlyDead.add(dead(task.id(), now));
      } else {
        long pause = pause(claim.attempt()) - waited.toMillis();
        if (pause > 0) {
          wait(task, position, claim.attempt(), now + pause, reason);
        } else {
          TaskItem.OpenTask again = task.failed(claim.attempt(), reason);
          draft.put(PartitionKeys.TASK + position, again);
          restored.push(new PartitionState.Attempt(again, claim));
        }
      }
    }

    /** The task waits, anew or again, at another position than before. */
    void wait(TaskItem.OpenTask task, String position, int attempt, long due, String reason) {
      remove(task, position);
      String next = partition.newPosition(task.task(), due);
      TaskItem.OpenTask later = task.failed(attempt, reason);
      draft.put(PartitionKeys.TASK + next, later);
      draft.put(PartitionKeys.MOVED + task.id(), new TaskItem.Pointer(next));
      waiting.put(next, later);
    }

    /** The attempt at a task that is under way has ended. */
    void over(String id) {
      draft.remove(PartitionKeys.CLAIM + id);
      over.add(id);
    }

    /** Has it decided; why not, if it cannot be now. */
    Optional<Failure> make() {
      forget(ended, newlyEnded);
      forget(dead, newlyDead);
      Optional<Failure> refusal =
          draft.isEmpty() ? Optional.empty() : partition.change(draft, open);
      if (refusal.isEmpty()) {
        over.forEach(partition::ended);
        gone.forEach(partition.fairQueue::remove);
        waiting.forEach(partition.fairQueue::add);
        if (!undead.isEmpty()) {
          dead.removeIf(each -> undead.contains(each.key()));
        }
        partition.requeues += waiting.size() + restored.size();
        restored.forEach(
            attempt -> partition.fairQueue.restore(attempt.position(), attempt.task()));
        keep(ended, newlyEnded);
        keep(dead, newlyDead);
      }
      return refusal;
    }

    /** The oldest that are kept make room for the new ones. */
    private void forget(Deque<Kept> kept, Deque<Kept> more) {
      int tooMany = kept.size() + more.size() - MAX_KEPT;
      for (Kept oldest : kept) {
        boolean isOld = now - oldest.at() > KEPT_FOR.toMillis();
        if (tooMany <= 0 && !(isOld && draft.hasCapacity())) {
          return;
        }
        draft.remove(oldest.key());
        oldest.others().forEach(draft::remove);
        tooMany--;
      }
    }

    private void keep(Deque<Kept> kept, Deque<Kept> more) {
      while (!kept.isEmpty() && draft.removes(kept.getFirst().key())) {
        kept.removeFirst();
      }
      kept.addAll(more);
    }
  }

  private long pause(int attempt) {
    long longest = Math.min(MAX_PAUSE, FIRST_PAUSE << Math.min(attempt - 1, DOUBLINGS));
    return longest / 2 + partition.node.world().random().nextLong(longest / 2 + 1);
  }

  /**
   * Has one thing after the other decided, as many together as a change has room for.
   *
   * @return why it is refused for the present; what came before that is decided
   */
  private <T> Optional<Failure> decide(List<T> all, BiConsumer<Decision, T> each) {
    Decision decision = new Decision();
    for (T next : all) {
      if (!decision.draft.hasCapacity()) {
        Optional<Failure> refusal = decision.make();
        if (refusal.isPresent()) {
          return refusal;
        }
        decision = new Decision();
      }
      each.accept(decision, next);
    }
    return decision.make();
  }

  private void reply(Optional<Failure> refusal, Message response, Consumer<Message> reply) {
    refusal.ifPresentOrElse(
        reason -> reply.accept(new TaskMessage.Rejected(reason.kind(), reason.message())),
        () -> partition.items.whenDecided(() -> reply.accept(response)));
  }

  /** Attempts have ended, as their node says. If only some can be noted, it says so again. */
  void finish(TaskMessage.ReportResults request, Consumer<Message> reply) {
    reply(decide(request.attempts(), this::finish), new TaskMessage.ResultsAck(), reply);
  }

  private void finish(Decision decision, TaskMessage.AttemptResult finished) {
    PartitionState.Attempt attempt = partition.attempts.get(finished.id());
    if (attempt != null
        && attempt.claim().token() == finished.token()
        && !decision.over.contains(finished.id())) {
      finish(decision, finished, attempt);
      if (!finished.isReturned()) {
        partition.runTime.record(finished.micros());
      }
    }
  }

  private void finish(
      Decision decision, TaskMessage.AttemptResult finished, PartitionState.Attempt attempt) {
    TaskItem.Claim claim = attempt.claim();
    if (finished.isReturned()) {
      decision.over(finished.id());
      decision.limiter.refund(claim, decision.draft);
      decision.restored.push(attempt);
    } else if (finished.reason().isPresent()) {
      decision.failed(attempt, finished.reason().get(), Duration.ZERO);
    } else {
      decision.over(finished.id());
      decision.leave(attempt.task(), claim.position());
      decision.end(
          attempt.task(), TaskState.DONE, claim.token(), claim.attempt(), "", finished.result());
    }
  }

  /** These attempts will not end: their nodes are gone. */
  void lost(List<PartitionState.Attempt> attempts) {
    // If that is refused, the next tick finds them again.
    decide(
        attempts,
        (decision, attempt) ->
            decision.failed(
                attempt,
                "node " + attempt.claim().node().brief() + " was lost while it ran the task",
                CollectionContext.LEASE));
  }

  /**
   * It is too late for tasks to begin, each in another lane. If that cannot be decided now, they
   * wait in their lines as before.
   */
  boolean expired(List<String> ids) {
    boolean areOver =
        decide(ids, (decision, id) -> drop(decision, id, TaskState.EXPIRED, LATE)).isEmpty();
    if (!areOver) {
      ids.forEach(
          id ->
              partition
                  .positionOf(id)
                  .ifPresent(
                      position ->
                          partition
                              .items
                              .find(TaskItem.OpenTask.class, PartitionKeys.TASK + position)
                              .ifPresent(task -> partition.fairQueue.add(position, task))));
    }
    return areOver;
  }

  /** Cancels a task, or has a dead one begin anew. The request may have come before. */
  void manage(TaskMessage.CancelOrRetry request, Consumer<Message> reply) {
    Decision decision = new Decision();
    String id = request.id();
    Optional<TaskItem.OpenTask> revived =
        partition
            .items
            .find(TaskItem.OpenTask.class, PartitionKeys.DEAD_TASK + id)
            .filter(any -> request.retries());
    Optional<Failure> rival = revived.flatMap(task -> rival(decision, task));
    if (rival.isPresent()) {
      reply(rival, new TaskMessage.Ack(false), reply);
      return;
    }
    revived.ifPresent(task -> revive(decision, task.reset(decision.now)));
    boolean isApplied =
        request.retries() ? revived.isPresent() || isOpen(id) : cancel(decision, id);
    reply(decision.make(), new TaskMessage.Ack(isApplied), reply);
  }

  private boolean isOpen(String id) {
    return partition.positionOf(id).isPresent() || partition.lanes.behind(id).isPresent();
  }

  private boolean cancel(Decision decision, String id) {
    return drop(decision, id, TaskState.CANCELLED, "it was cancelled")
        || partition
            .items
            .find(TaskItem.TaskOutcome.class, PartitionKeys.OUTCOME + id)
            .filter(end -> end.state() == TaskState.CANCELLED)
            .isPresent();
  }

  /** Takes a task from where it lies, and gives it its outcome; false if it has one already. */
  private boolean drop(Decision decision, String id, TaskState state, String reason) {
    Optional<String> position = partition.positionOf(id);
    Optional<TaskItem.OpenTask> first =
        position.flatMap(
            at -> partition.items.find(TaskItem.OpenTask.class, PartitionKeys.TASK + at));
    Optional<CollectionView.Found<TaskItem.OpenTask>> behind = partition.lanes.behind(id);
    first.ifPresent(
        task -> {
          if (partition.attempts.containsKey(id)) {
            decision.over(id);
          }
          decision.leave(task, position.orElseThrow());
        });
    behind.ifPresent(task -> Lanes.remove(decision.draft, task));
    Optional<TaskItem.OpenTask> dropped = first.or(() -> behind.map(CollectionView.Found::item));
    int begun =
        Optional.ofNullable(partition.attempts.get(id)).map(now -> now.claim().attempt()).orElse(0);
    dropped.ifPresent(
        task ->
            decision.end(
                task, state, 0, Math.max(begun, task.attempt()), reason, Optional.empty()));
    return dropped.isPresent();
  }

  /** Why a dead task cannot begin anew: another one has its unique key by now. */
  private Optional<Failure> rival(Decision decision, TaskItem.OpenTask task) {
    return PartitionKeys.unique(task.task())
        .flatMap(key -> partition.items.find(TaskItem.Pointer.class, key, decision.draft))
        .map(
            other ->
                Failure.of(
                    Failure.Kind.REFUSED,
                    "task " + partition.externalId(other.to()) + " has its unique key by now"));
  }

  private static void removeDead(Decision decision, String id) {
    decision.draft.remove(PartitionKeys.DEAD + id);
    decision.draft.remove(PartitionKeys.DEAD_TASK + id);
    decision.undead.add(PartitionKeys.DEAD + id);
  }

  private void revive(Decision decision, TaskItem.OpenTask task) {
    removeDead(decision, task.id());
    decision.open++;
    PartitionKeys.unique(task.task())
        .ifPresent(key -> decision.draft.put(key, new TaskItem.Pointer(task.id())));
    if (partition.lanes.enter(decision.draft, task)) {
      String position = partition.newPosition(task.task(), decision.now);
      decision.draft.put(PartitionKeys.TASK + position, task);
      decision.draft.put(PartitionKeys.MOVED + task.id(), new TaskItem.Pointer(position));
      decision.waiting.put(position, task);
    }
  }

  /** How many tasks are dead. */
  int dead() {
    return dead.size();
  }

  /** Returns the ids of the tasks that died at or before a time, the oldest first. */
  List<String> deadUntil(long time) {
    return dead.stream()
        .filter(each -> each.at() <= time)
        .map(each -> each.key().substring(1))
        .toList();
  }

  void removeDead(TaskMessage.RemoveDead request, Consumer<Message> reply) {
    DeadBatch batch = new DeadBatch();
    boolean isRemoved = batch.remove(request.id());
    reply(batch.propose(), new TaskMessage.Ack(isRemoved), reply);
  }

  /** Retries or removes dead tasks in one change. Each method returns whether it applied. */
  final class DeadBatch {
    private final Decision decision = new Decision();

    CollectionView.WriteBatch draft() {
      return decision.draft;
    }

    boolean retry(String id) {
      Optional<TaskItem.OpenTask> task =
          partition
              .items
              .find(TaskItem.OpenTask.class, PartitionKeys.DEAD_TASK + id)
              .filter(found -> rival(decision, found).isEmpty());
      task.ifPresent(found -> revive(decision, found.reset(decision.now)));
      return task.isPresent();
    }

    boolean remove(String id) {
      boolean isDead =
          partition.items.find(TaskItem.DeadMarker.class, PartitionKeys.DEAD + id).isPresent();
      if (isDead) {
        removeDead(decision, id);
      }
      return isDead;
    }

    Optional<Failure> propose() {
      return decision.make();
    }
  }
}
