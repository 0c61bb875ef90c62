package io.kringle.tasks.internal.shard;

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
 * <p>Outcomes are kept for {@link #KEPT_FOR}, up to {@value #MAX_KEPT} of a shard, and so are their
 * unique keys. Dead tasks that are not retried are kept for as long, up to as many.
 */
final class TaskCompleter {
  /** So many outcomes of a shard are kept. */
  static final int MAX_KEPT = 10_000;

  /** Why a task has expired. */
  static final String LATE = "it did not begin in time";

  private static final Duration KEPT_FOR = Duration.ofDays(7);
  private static final long FIRST_PAUSE = Duration.ofSeconds(1).toMillis();
  private static final long MAX_PAUSE = Duration.ofMinutes(10).toMillis();
  private static final int DOUBLINGS = 10;

  private final Shard shard;

  /** The keys of outcomes that are kept, the oldest first. */
  private final Deque<Kept> ended = new ArrayDeque<>();

  private final Deque<Kept> dead = new ArrayDeque<>();

  /** Something that is kept until there is too much of it, and what goes with it. */
  private record Kept(String key, long at, List<String> others) {}

  TaskCompleter(Shard shard) {
    this.shard = shard;

    TreeMap<Long, Set<Kept>> byAge = new TreeMap<>();
    for (CollectionView.Found<TaskItem.Ended> each :
        shard.items.from(
            TaskItem.Ended.class, ShardKeys.ENDED, ShardKeys.ENDED, Integer.MAX_VALUE)) {
      byAge
          .computeIfAbsent(each.item().at(), none -> new LinkedHashSet<>())
          .add(kept(each.key().substring(1), each.item()));
    }
    byAge.values().forEach(ended::addAll);
    byAge.clear();
    for (CollectionView.Found<TaskItem.Dead> each :
        shard.items.from(TaskItem.Dead.class, ShardKeys.DEAD, ShardKeys.DEAD, Integer.MAX_VALUE)) {
      byAge
          .computeIfAbsent(each.item().at(), none -> new LinkedHashSet<>())
          .add(dead(each.key().substring(1), each.item().at()));
    }
    byAge.values().forEach(dead::addAll);
  }

  private static Kept kept(String id, TaskItem.Ended end) {
    List<String> others = new ArrayList<>(end.unique().stream().toList());
    if (end.hasOutput()) {
      others.add(ShardKeys.OUTPUT + id);
    }
    return new Kept(ShardKeys.ENDED + id, end.at(), others);
  }

  private static Kept dead(String id, long at) {
    return new Kept(ShardKeys.DEAD + id, at, List.of(ShardKeys.GIVEN_UP + id));
  }

  /** What is changed together, and what follows from it in memory. */
  private final class Decision {
    final CollectionView.WriteBatch draft = shard.items.draft();
    final Map<String, TaskItem.Waiting> waiting = new LinkedHashMap<>();
    final Set<String> over = new LinkedHashSet<>();
    final Set<String> gone = new LinkedHashSet<>();

    /** Attempts whose tasks go back to their places, the last one first. */
    final Deque<Shard.Attempt> restored = new ArrayDeque<>();

    final Limiter limiter = new Limiter(shard);

    /** How many tasks without an outcome there are more. */
    int open;

    final Deque<Kept> newlyEnded = new ArrayDeque<>();
    final Deque<Kept> newlyDead = new ArrayDeque<>();
    final long now = shard.now();

    /** The keys of tasks that are no longer dead. */
    final Set<String> undead = new HashSet<>();

    /** The task lies at its place no more. */
    void remove(TaskItem.Waiting task, String place) {
      draft.remove(ShardKeys.TASK + place);
      gone.add(place);
      if (!task.id().equals(place)) {
        draft.remove(ShardKeys.MOVED + task.id());
      }
    }

    /** The task has had its turn: the next one of its lane has it. */
    void leave(TaskItem.Waiting task, String place) {
      remove(task, place);
      shard.lanes.leave(draft, task).ifPresent(next -> waiting.put(next.id(), next));
    }

    /** The task has this outcome; the caller has taken it from where it lay. */
    void end(
        TaskItem.Waiting task,
        TaskState state,
        long token,
        int attempt,
        String reason,
        Optional<Bytes> result) {
      open--;
      boolean staysUnique = state == TaskState.DONE;
      Optional<String> unique = ShardKeys.unique(task.task());
      unique.filter(key -> !staysUnique).ifPresent(draft::remove);
      TaskItem.Ended end =
          new TaskItem.Ended(
              state,
              now,
              token,
              attempt,
              task.task().attempts(),
              unique.filter(each -> staysUnique),
              reason,
              result.isPresent());
      draft.put(ShardKeys.ENDED + task.id(), end);
      result.ifPresent(
          output -> draft.put(ShardKeys.OUTPUT + task.id(), new TaskItem.Output(output)));
      newlyEnded.add(kept(task.id(), end));
    }

    /**
     * An attempt came to nothing: another follows, or none.
     *
     * @param waited for how long the task has been waiting for it in vain
     */
    void failed(Shard.Attempt attempt, String reason, Duration waited) {
      TaskItem.Waiting task = attempt.task();
      String place = attempt.place();
      TaskItem.Claim claim = attempt.claim();
      over(task.id());
      if (claim.attempt() >= task.task().attempts()) {
        leave(task, place);
        open--;
        ShardKeys.unique(task.task()).ifPresent(draft::remove);
        draft.put(ShardKeys.DEAD + task.id(), new TaskItem.Dead(now, claim.token()));
        draft.put(ShardKeys.GIVEN_UP + task.id(), task.after(claim.attempt(), reason));
        newlyDead.add(dead(task.id(), now));
      } else {
        long pause = pause(claim.attempt()) - waited.toMillis();
        if (pause > 0) {
          wait(task, place, claim.attempt(), now + pause, reason);
        } else {
          TaskItem.Waiting again = task.after(claim.attempt(), reason);
          draft.put(ShardKeys.TASK + place, again);
          restored.push(new Shard.Attempt(again, claim));
        }
      }
    }

    /** The task waits, anew or again, at another place than before. */
    void wait(TaskItem.Waiting task, String place, int attempt, long due, String reason) {
      remove(task, place);
      String next = shard.newPlace(task.task(), due);
      TaskItem.Waiting later = task.after(attempt, reason);
      draft.put(ShardKeys.TASK + next, later);
      draft.put(ShardKeys.MOVED + task.id(), new TaskItem.Pointer(next));
      waiting.put(next, later);
    }

    /** The attempt at a task that is under way has ended. */
    void over(String id) {
      draft.remove(ShardKeys.CLAIM + id);
      over.add(id);
    }

    /** Has it decided; why not, if it cannot be now. */
    Optional<Failure> make() {
      forget(ended, newlyEnded);
      forget(dead, newlyDead);
      Optional<Failure> refusal = draft.isEmpty() ? Optional.empty() : shard.change(draft, open);
      if (refusal.isEmpty()) {
        over.forEach(shard::ended);
        gone.forEach(shard.lines::remove);
        waiting.forEach(shard.lines::add);
        if (!undead.isEmpty()) {
          dead.removeIf(each -> undead.contains(each.key()));
        }
        shard.requeues += waiting.size() + restored.size();
        restored.forEach(attempt -> shard.lines.restore(attempt.place(), attempt.task()));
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
        if (tooMany <= 0 && !(isOld && draft.hasRoom())) {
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
    return longest / 2 + shard.node.world().random().nextLong(longest / 2 + 1);
  }

  /**
   * Has one thing after the other decided, as many together as a change has room for.
   *
   * @return why it is refused for the present; what came before that is decided
   */
  private <T> Optional<Failure> decide(List<T> all, BiConsumer<Decision, T> each) {
    Decision decision = new Decision();
    for (T next : all) {
      if (!decision.draft.hasRoom()) {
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

  private void answer(Optional<Failure> refusal, Message told, Consumer<Message> answer) {
    refusal.ifPresentOrElse(
        reason -> answer.accept(new TaskMessage.NotNow(reason.kind(), reason.message())),
        () -> shard.items.whenDecided(() -> answer.accept(told)));
  }

  /** Attempts have ended, as their node says. If only some can be noted, it says so again. */
  void finish(TaskMessage.Finish request, Consumer<Message> answer) {
    answer(decide(request.attempts(), this::finish), new TaskMessage.FinishNoted(), answer);
  }

  private void finish(Decision decision, TaskMessage.Finished finished) {
    Shard.Attempt attempt = shard.attempts.get(finished.id());
    if (attempt != null
        && attempt.claim().token() == finished.token()
        && !decision.over.contains(finished.id())) {
      finish(decision, finished, attempt);
      if (!finished.isReturned()) {
        shard.pace.took(finished.micros());
      }
    }
  }

  private void finish(Decision decision, TaskMessage.Finished finished, Shard.Attempt attempt) {
    TaskItem.Claim claim = attempt.claim();
    if (finished.isReturned()) {
      decision.over(finished.id());
      decision.limiter.refund(claim, decision.draft);
      decision.restored.push(attempt);
    } else if (finished.reason().isPresent()) {
      decision.failed(attempt, finished.reason().get(), Duration.ZERO);
    } else {
      decision.over(finished.id());
      decision.leave(attempt.task(), claim.place());
      decision.end(
          attempt.task(), TaskState.DONE, claim.token(), claim.attempt(), "", finished.result());
    }
  }

  /** These attempts will not end: their nodes are gone. */
  void lost(List<Shard.Attempt> attempts) {
    // If that is refused, the next look finds them again.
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
              shard
                  .placeOf(id)
                  .ifPresent(
                      place ->
                          shard
                              .items
                              .find(TaskItem.Waiting.class, ShardKeys.TASK + place)
                              .ifPresent(task -> shard.lines.add(place, task))));
    }
    return areOver;
  }

  /** Cancels a task, or has a dead one begin anew. The question may have come before. */
  void manage(TaskMessage.Manage request, Consumer<Message> answer) {
    Decision decision = new Decision();
    String id = request.id();
    Optional<TaskItem.Waiting> revived =
        shard
            .items
            .find(TaskItem.Waiting.class, ShardKeys.GIVEN_UP + id)
            .filter(any -> request.retries());
    Optional<Failure> rival = revived.flatMap(task -> rival(decision, task));
    if (rival.isPresent()) {
      answer(rival, new TaskMessage.Managed(false), answer);
      return;
    }
    revived.ifPresent(task -> revive(decision, task.anew(decision.now)));
    boolean isSo = request.retries() ? revived.isPresent() || isOpen(id) : cancel(decision, id);
    answer(decision.make(), new TaskMessage.Managed(isSo), answer);
  }

  private boolean isOpen(String id) {
    return shard.placeOf(id).isPresent() || shard.lanes.behind(id).isPresent();
  }

  private boolean cancel(Decision decision, String id) {
    return drop(decision, id, TaskState.CANCELLED, "it was cancelled")
        || shard
            .items
            .find(TaskItem.Ended.class, ShardKeys.ENDED + id)
            .filter(end -> end.state() == TaskState.CANCELLED)
            .isPresent();
  }

  /** Takes a task from where it lies, and gives it its outcome; false if it has one already. */
  private boolean drop(Decision decision, String id, TaskState state, String reason) {
    Optional<String> place = shard.placeOf(id);
    Optional<TaskItem.Waiting> first =
        place.flatMap(at -> shard.items.find(TaskItem.Waiting.class, ShardKeys.TASK + at));
    Optional<CollectionView.Found<TaskItem.Waiting>> behind = shard.lanes.behind(id);
    first.ifPresent(
        task -> {
          if (shard.attempts.containsKey(id)) {
            decision.over(id);
          }
          decision.leave(task, place.orElseThrow());
        });
    behind.ifPresent(task -> Lanes.remove(decision.draft, task));
    Optional<TaskItem.Waiting> dropped = first.or(() -> behind.map(CollectionView.Found::item));
    int begun =
        Optional.ofNullable(shard.attempts.get(id)).map(now -> now.claim().attempt()).orElse(0);
    dropped.ifPresent(
        task ->
            decision.end(
                task, state, 0, Math.max(begun, task.attempt()), reason, Optional.empty()));
    return dropped.isPresent();
  }

  /** Why a dead task cannot begin anew: another one has its unique key by now. */
  private Optional<Failure> rival(Decision decision, TaskItem.Waiting task) {
    return ShardKeys.unique(task.task())
        .flatMap(key -> shard.items.find(TaskItem.Pointer.class, key, decision.draft))
        .map(
            other ->
                Failure.of(
                    Failure.Kind.REFUSED,
                    "task " + shard.outerId(other.to()) + " has its unique key by now"));
  }

  private static void removeDead(Decision decision, String id) {
    decision.draft.remove(ShardKeys.DEAD + id);
    decision.draft.remove(ShardKeys.GIVEN_UP + id);
    decision.undead.add(ShardKeys.DEAD + id);
  }

  private void revive(Decision decision, TaskItem.Waiting task) {
    removeDead(decision, task.id());
    decision.open++;
    ShardKeys.unique(task.task())
        .ifPresent(key -> decision.draft.put(key, new TaskItem.Pointer(task.id())));
    if (shard.lanes.enter(decision.draft, task)) {
      String place = shard.newPlace(task.task(), decision.now);
      decision.draft.put(ShardKeys.TASK + place, task);
      decision.draft.put(ShardKeys.MOVED + task.id(), new TaskItem.Pointer(place));
      decision.waiting.put(place, task);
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

  void removeDead(TaskMessage.RemoveDead request, Consumer<Message> answer) {
    DeadBatch batch = new DeadBatch();
    boolean isRemoved = batch.remove(request.id());
    answer(batch.propose(), new TaskMessage.Managed(isRemoved), answer);
  }

  /** Retries or removes dead tasks in one change. Each method returns whether it applied. */
  final class DeadBatch {
    private final Decision decision = new Decision();

    CollectionView.WriteBatch draft() {
      return decision.draft;
    }

    boolean retry(String id) {
      Optional<TaskItem.Waiting> task =
          shard
              .items
              .find(TaskItem.Waiting.class, ShardKeys.GIVEN_UP + id)
              .filter(found -> rival(decision, found).isEmpty());
      task.ifPresent(found -> revive(decision, found.anew(decision.now)));
      return task.isPresent();
    }

    boolean remove(String id) {
      boolean isDead = shard.items.find(TaskItem.Dead.class, ShardKeys.DEAD + id).isPresent();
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
