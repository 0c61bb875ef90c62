package io.kringle.tasks.internal.shard;

import io.kringle.replication.collection.CollectionContext;
import io.kringle.replication.collection.CollectionView;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Hands tasks out to nodes that have room for them. An attempt is decided before its node hears of
 * it. Each node asks for tasks again and again, and names those that it has: so it is known to
 * live, and what did not arrive is handed to it again.
 */
final class TaskDispatcher {
  /** A node that runs tasks gets an answer by then, so that it asks again within its lease. */
  private static final Duration WHILE_BUSY = Duration.ofSeconds(1);

  /** With more than this, an answer has no room for another task; the largest one fits besides. */
  private static final int ENOUGH_BYTES = 512 * 1024;

  private final Shard shard;

  /** The nodes that work, by their sessions. */
  private final Map<Long, Worker> workers = new LinkedHashMap<>();

  TaskDispatcher(Shard shard) {
    this.shard = shard;

    shard
        .attempts
        .values()
        .forEach(attempt -> worker(attempt.claim().node(), attempt.claim().session()));
  }

  /** A node that works on tasks. */
  private static final class Worker {
    final Id node;
    final long session;
    long heardAt;

    /** Its question for tasks, if that is not answered yet. */
    Optional<Asking> asking = Optional.empty();

    /** Attempts that are being decided for it, and the bytes of their tasks. */
    int promised;

    int promisedBytes;

    Worker(Id node, long session) {
      this.node = node;
      this.session = session;
    }

    int room() {
      return promisedBytes > ENOUGH_BYTES
          ? 0
          : asking.map(each -> each.room() - promised).orElse(0);
    }

    void promise(Shard.Attempt attempt) {
      promised++;
      promisedBytes += bytes(attempt);
    }

    /** They are decided, or will not be. */
    void settle(List<Shard.Attempt> attempts) {
      promised -= attempts.size();
      promisedBytes -= attempts.stream().mapToInt(TaskDispatcher::bytes).sum();
    }

    /**
     * Whether this is an earlier life of the same node. The upper half of a session is the node's
     * life: one life may work on a queue several times.
     */
    boolean isBefore(Worker other) {
      return other.node.equals(node)
          && other.session >>> Integer.SIZE != session >>> Integer.SIZE
          && other.heardAt > heardAt;
    }
  }

  private static int bytes(Shard.Attempt attempt) {
    return attempt.task().task().body().size();
  }

  private record Asking(
      int room, boolean waits, Set<Long> holding, Consumer<Message> answer, long until) {}

  private Worker worker(Id node, long session) {
    Worker worker = workers.computeIfAbsent(session, none -> new Worker(node, session));
    worker.heardAt = shard.node.world().now();
    return worker;
  }

  /** A node asks for tasks. */
  void asked(TaskMessage.Take request, Consumer<Message> answer) {
    Worker worker = worker(request.node(), request.session());
    // An earlier question was given up, or this one would not have come.
    worker.asking.ifPresent(this::dismiss);
    Duration hold = request.holding().isEmpty() ? CollectionContext.HOLD : WHILE_BUSY;
    worker.asking =
        Optional.of(
            new Asking(
                request.room(),
                request.waits(),
                new HashSet<>(request.holding()),
                answer,
                worker.heardAt + hold.toNanos()));
    if (worker.promised == 0) {
      tellMissing(worker);
    }
  }

  /**
   * Tells a node of attempts that it should have, and does not name. It hears of those that do not
   * fit when it asks again.
   */
  private void tellMissing(Worker worker) {
    Asking asking = worker.asking.orElseThrow();
    List<TaskMessage.Handed> missing = new ArrayList<>();
    int bytes = 0;
    for (Shard.Attempt attempt : shard.attempts.values()) {
      if (bytes <= ENOUGH_BYTES
          && attempt.claim().session() == worker.session
          && !asking.holding().contains(attempt.claim().token())) {
        missing.add(handed(attempt));
        bytes += bytes(attempt);
      }
    }
    if (!missing.isEmpty()) {
      answer(worker, missing);
    }
  }

  private void answer(Worker worker, List<TaskMessage.Handed> runs) {
    Asking asking = worker.asking.orElseThrow();
    worker.asking = Optional.empty();
    Set<Long> revoked = new HashSet<>(asking.holding());
    shard.attempts.values().forEach(attempt -> revoked.remove(attempt.claim().token()));
    Message taken = new TaskMessage.Taken(runs, List.copyOf(revoked), hasBacklog(), partitions());
    if (revoked.isEmpty()) {
      asking.answer().accept(taken);
    } else {
      shard.items.whenDecided(() -> asking.answer().accept(taken));
    }
  }

  private void dismiss(Asking asking) {
    asking.answer().accept(new TaskMessage.Taken(List.of(), List.of(), true, partitions()));
  }

  private int partitions() {
    return shard.tally().layout().partitions();
  }

  private boolean hasBacklog() {
    return !shard.isSuspended() && shard.lines.hasDue() && new Limiter(shard).available() > 0;
  }

  /** Answers the requests that a round of dispatching left without tasks, unless they may wait. */
  void answerRemaining() {
    for (Worker worker : workers.values()) {
      if (worker.promised == 0 && worker.asking.filter(asking -> !mayWait(asking)).isPresent()) {
        answer(worker, List.of());
      }
    }
  }

  /** Slots must not be tied up here while other partitions may have tasks for them. */
  private boolean mayWait(Asking asking) {
    return asking.waits() && (asking.room() > 0 ? partitions() == 1 : !hasBacklog());
  }

  private static TaskMessage.Handed handed(Shard.Attempt attempt) {
    TaskMessage.NewTask wanted = attempt.task().task();
    return new TaskMessage.Handed(
        attempt.task().id(),
        attempt.claim().token(),
        wanted.body(),
        attempt.claim().attempt(),
        wanted.attempts(),
        wanted.at(),
        wanted.timeout());
  }

  /**
   * Hands out what is due to those with room: one task to each in turn, or some if they are quick.
   *
   * @param expired takes the ids of tasks that it is too late for; tells whether they have expired
   * @return false if it is to be tried again soon
   */
  boolean dispatch(Predicate<List<String>> expired) {
    Map<Worker, List<Shard.Attempt>> given = new LinkedHashMap<>();
    CollectionView.WriteBatch draft = shard.items.draft();
    List<String> late = new ArrayList<>();
    List<Shard.Attempt> dispatched = new ArrayList<>();
    int together = shard.pace.together();
    Limiter limiter = new Limiter(shard);
    int maxCount = Math.min(TaskMessage.MAX_TASKS, limiter.available());
    Optional<Worker> free = withMostRoom();
    while (free.isPresent()
        && dispatched.size() < maxCount
        && late.size() < TaskMessage.MAX_TASKS) {
      Optional<CollectionView.Found<TaskItem.Waiting>> next = shard.lines.next();
      if (next.isEmpty()) {
        break;
      }
      TaskItem.Waiting task = next.get().item();
      if (shard.isLate(next.get().key(), task)) {
        late.add(task.id());
        continue;
      }
      Worker worker = free.get();
      Shard.Attempt attempt = new Shard.Attempt(task, claim(next.get(), worker, limiter));
      draft.put(ShardKeys.CLAIM + task.id(), attempt.claim());
      given.computeIfAbsent(worker, none -> new ArrayList<>()).add(attempt);
      worker.promise(attempt);
      dispatched.add(attempt);
      if (dispatched.size() % together == 0 || worker.room() == 0) {
        free = withMostRoom();
      }
    }
    limiter.record(dispatched.size(), draft);
    boolean isDone = draft.isEmpty() || propose(draft, dispatched, given);
    boolean areOver = late.isEmpty() || expired.test(late);
    return isDone && areOver && late.isEmpty();
  }

  private TaskItem.Claim claim(
      CollectionView.Found<TaskItem.Waiting> task, Worker worker, Limiter limiter) {
    long token = shard.node.world().random().nextLong();
    return new TaskItem.Claim(
        task.key(),
        token,
        task.item().attempt() + 1,
        worker.node,
        worker.session,
        limiter.startTime());
  }

  private boolean propose(
      CollectionView.WriteBatch draft,
      List<Shard.Attempt> dispatched,
      Map<Worker, List<Shard.Attempt>> given) {
    Optional<Failure> refusal = shard.change(draft, 0);
    if (refusal.isPresent()) {
      given.forEach(Worker::settle);
      for (int i = dispatched.size() - 1; i >= 0; i--) {
        shard.lines.restore(dispatched.get(i).place(), dispatched.get(i).task());
      }
    } else {
      dispatched.forEach(shard::begun);
      shard.items.whenDecided(() -> decided(given));
    }
    return refusal.isEmpty();
  }

  private Optional<Worker> withMostRoom() {
    Worker max = null;
    for (Worker worker : workers.values()) {
      if (worker.room() > (max == null ? 0 : max.room())) {
        max = worker;
      }
    }
    return Optional.ofNullable(max);
  }

  private void decided(Map<Worker, List<Shard.Attempt>> given) {
    given.forEach(
        (worker, attempts) -> {
          worker.settle(attempts);
          if (worker.asking.isPresent()) {
            answer(worker, attempts.stream().map(TaskDispatcher::handed).toList());
          }
        });
  }

  /**
   * Answers nodes that have waited for long, and finds those that are silent.
   *
   * @return attempts that will not end, as their nodes are gone
   */
  List<Shard.Attempt> look() {
    long now = shard.node.world().now();
    Set<Long> silent = new HashSet<>();
    for (Worker worker : List.copyOf(workers.values())) {
      if (worker.asking.filter(asking -> asking.until() <= now).isPresent()
          && worker.promised == 0) {
        answer(worker, List.of());
      }
      if (worker.promised == 0 && isGone(worker, now)) {
        silent.add(worker.session);
      }
    }
    List<Shard.Attempt> lost =
        shard.attempts.values().stream()
            .filter(attempt -> silent.contains(attempt.claim().session()))
            .toList();
    // A node with attempts stays until they are free, which may have to be tried again.
    lost.forEach(attempt -> silent.remove(attempt.claim().session()));
    silent.forEach(workers::remove);
    return lost;
  }

  /** Silent for too long, or started anew since. */
  private boolean isGone(Worker worker, long now) {
    return now - worker.heardAt > CollectionContext.LEASE.toNanos()
        || workers.values().stream().anyMatch(worker::isBefore);
  }

  /** Whether any node waits for a task, or for news of one. */
  boolean hasRequests() {
    return workers.values().stream().anyMatch(worker -> worker.asking.isPresent());
  }

  /** Whether any node works on this shard. */
  boolean hasWorkers() {
    return !workers.isEmpty();
  }

  /** The nodes that do. */
  List<Id> nodes() {
    return workers.values().stream().map(worker -> worker.node).distinct().toList();
  }

  /** The term is over: nodes ask the next leader. */
  void end() {
    workers.values().forEach(worker -> worker.asking.ifPresent(this::dismiss));
  }
}
