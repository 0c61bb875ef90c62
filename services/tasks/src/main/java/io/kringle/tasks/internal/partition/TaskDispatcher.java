package io.kringle.tasks.internal.partition;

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
 * Hands tasks out to nodes that have freeSlots for them. An attempt is decided before its node
 * hears of it. Each node asks for tasks again and again, and names those that it has: so it is
 * known to live, and what did not arrive is handed to it again.
 */
final class TaskDispatcher {
  /** A node that runs tasks gets an reply by then, so that it asks again within its lease. */
  private static final Duration BUSY_POLL_TIMEOUT = Duration.ofSeconds(1);

  /**
   * With more than this, an reply has no freeSlots for another task; the largest one fits besides.
   */
  private static final int MAX_BATCH_BYTES = 512 * 1024;

  private final PartitionState partition;

  /** The nodes that work, by their sessions. */
  private final Map<Long, Worker> workers = new LinkedHashMap<>();

  TaskDispatcher(PartitionState partition) {
    this.partition = partition;

    partition
        .attempts
        .values()
        .forEach(attempt -> worker(attempt.claim().node(), attempt.claim().session()));
  }

  /** A node that works on tasks. */
  private static final class Worker {
    final Id node;
    final long session;
    long heardAt;

    /** Its request for tasks, if that is not onResponse yet. */
    Optional<PendingPoll> poll = Optional.empty();

    /** Attempts that are being decided for it, and the bytes of their tasks. */
    int promised;

    int promisedBytes;

    Worker(Id node, long session) {
      this.node = node;
      this.session = session;
    }

    int freeSlots() {
      return promisedBytes > MAX_BATCH_BYTES
          ? 0
          : poll.map(each -> each.freeSlots() - promised).orElse(0);
    }

    void promise(PartitionState.Attempt attempt) {
      promised++;
      promisedBytes += bytes(attempt);
    }

    /** They are decided, or will not be. */
    void settle(List<PartitionState.Attempt> attempts) {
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

  private static int bytes(PartitionState.Attempt attempt) {
    return attempt.task().task().body().size();
  }

  private record PendingPoll(
      int freeSlots, boolean waits, Set<Long> holding, Consumer<Message> reply, long until) {}

  private Worker worker(Id node, long session) {
    Worker worker = workers.computeIfAbsent(session, none -> new Worker(node, session));
    worker.heardAt = partition.node.world().now();
    return worker;
  }

  /** A node asks for tasks. */
  void onPoll(TaskMessage.PollRequest request, Consumer<Message> reply) {
    Worker worker = worker(request.node(), request.session());
    // An earlier request was given up, or this one would not have come.
    worker.poll.ifPresent(this::dismiss);
    Duration hold = request.holding().isEmpty() ? CollectionContext.HOLD : BUSY_POLL_TIMEOUT;
    worker.poll =
        Optional.of(
            new PendingPoll(
                request.slots(),
                request.waits(),
                new HashSet<>(request.holding()),
                reply,
                worker.heardAt + hold.toNanos()));
    if (worker.promised == 0) {
      resendMissing(worker);
    }
  }

  /**
   * Tells a node of attempts that it should have, and does not name. It hears of those that do not
   * fit when it asks again.
   */
  private void resendMissing(Worker worker) {
    PendingPoll poll = worker.poll.orElseThrow();
    List<TaskMessage.Assignment> missing = new ArrayList<>();
    int bytes = 0;
    for (PartitionState.Attempt attempt : partition.attempts.values()) {
      if (bytes <= MAX_BATCH_BYTES
          && attempt.claim().session() == worker.session
          && !poll.holding().contains(attempt.claim().token())) {
        missing.add(assignment(attempt));
        bytes += bytes(attempt);
      }
    }
    if (!missing.isEmpty()) {
      reply(worker, missing);
    }
  }

  private void reply(Worker worker, List<TaskMessage.Assignment> runs) {
    PendingPoll poll = worker.poll.orElseThrow();
    worker.poll = Optional.empty();
    Set<Long> revoked = new HashSet<>(poll.holding());
    partition.attempts.values().forEach(attempt -> revoked.remove(attempt.claim().token()));
    Message response =
        new TaskMessage.PollResponse(runs, List.copyOf(revoked), hasBacklog(), partitions());
    if (revoked.isEmpty()) {
      poll.reply().accept(response);
    } else {
      partition.items.whenDecided(() -> poll.reply().accept(response));
    }
  }

  private void dismiss(PendingPoll poll) {
    poll.reply().accept(new TaskMessage.PollResponse(List.of(), List.of(), true, partitions()));
  }

  private int partitions() {
    return partition.metadata().layout().partitions();
  }

  private boolean hasBacklog() {
    return !partition.isSuspended()
        && partition.fairQueue.hasDue()
        && new DispatchLimiter(partition).available() > 0;
  }

  /** Answers the requests that a round of dispatching left without tasks, unless they may wait. */
  void replyToRemaining() {
    for (Worker worker : workers.values()) {
      if (worker.promised == 0 && worker.poll.filter(poll -> !mayWait(poll)).isPresent()) {
        reply(worker, List.of());
      }
    }
  }

  /** Slots must not be tied up here while other partitions may have tasks for them. */
  private boolean mayWait(PendingPoll poll) {
    return poll.waits() && (poll.freeSlots() > 0 ? partitions() == 1 : !hasBacklog());
  }

  private static TaskMessage.Assignment assignment(PartitionState.Attempt attempt) {
    TaskMessage.NewTask task = attempt.task().task();
    return new TaskMessage.Assignment(
        attempt.task().id(),
        attempt.claim().token(),
        task.body(),
        attempt.claim().attempt(),
        task.attempts(),
        task.at(),
        task.timeout());
  }

  /**
   * Hands out what is due to those with freeSlots: one task to each in turn, or some if they are
   * quick.
   *
   * @param expired takes the ids of tasks that it is too late for; tells whether they have expired
   * @return false if it is to be tried again soon
   */
  boolean dispatch(Predicate<List<String>> expired) {
    Map<Worker, List<PartitionState.Attempt>> given = new LinkedHashMap<>();
    CollectionView.WriteBatch draft = partition.items.draft();
    List<String> late = new ArrayList<>();
    List<PartitionState.Attempt> dispatched = new ArrayList<>();
    int together = partition.runTime.batchSize();
    DispatchLimiter limiter = new DispatchLimiter(partition);
    int maxCount = Math.min(TaskMessage.MAX_TASKS, limiter.available());
    Optional<Worker> free = leastLoaded();
    while (free.isPresent()
        && dispatched.size() < maxCount
        && late.size() < TaskMessage.MAX_TASKS) {
      Optional<CollectionView.Found<TaskItem.OpenTask>> next = partition.fairQueue.next();
      if (next.isEmpty()) {
        break;
      }
      TaskItem.OpenTask task = next.get().item();
      if (partition.isLate(next.get().key(), task)) {
        late.add(task.id());
        continue;
      }
      Worker worker = free.get();
      PartitionState.Attempt attempt =
          new PartitionState.Attempt(task, claim(next.get(), worker, limiter));
      draft.put(PartitionKeys.CLAIM + task.id(), attempt.claim());
      given.computeIfAbsent(worker, none -> new ArrayList<>()).add(attempt);
      worker.promise(attempt);
      dispatched.add(attempt);
      if (dispatched.size() % together == 0 || worker.freeSlots() == 0) {
        free = leastLoaded();
      }
    }
    limiter.record(dispatched.size(), draft);
    boolean isDone = draft.isEmpty() || propose(draft, dispatched, given);
    boolean areOver = late.isEmpty() || expired.test(late);
    return isDone && areOver && late.isEmpty();
  }

  private TaskItem.Claim claim(
      CollectionView.Found<TaskItem.OpenTask> task, Worker worker, DispatchLimiter limiter) {
    long token = partition.node.world().random().nextLong();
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
      List<PartitionState.Attempt> dispatched,
      Map<Worker, List<PartitionState.Attempt>> given) {
    Optional<Failure> refusal = partition.change(draft, 0);
    if (refusal.isPresent()) {
      given.forEach(Worker::settle);
      for (int i = dispatched.size() - 1; i >= 0; i--) {
        partition.fairQueue.restore(dispatched.get(i).position(), dispatched.get(i).task());
      }
    } else {
      dispatched.forEach(partition::begun);
      partition.items.whenDecided(() -> decided(given));
    }
    return refusal.isEmpty();
  }

  private Optional<Worker> leastLoaded() {
    Worker max = null;
    for (Worker worker : workers.values()) {
      if (worker.freeSlots() > (max == null ? 0 : max.freeSlots())) {
        max = worker;
      }
    }
    return Optional.ofNullable(max);
  }

  private void decided(Map<Worker, List<PartitionState.Attempt>> given) {
    given.forEach(
        (worker, attempts) -> {
          worker.settle(attempts);
          if (worker.poll.isPresent()) {
            reply(worker, attempts.stream().map(TaskDispatcher::assignment).toList());
          }
        });
  }

  /**
   * Answers nodes that have waited for long, and finds those that are silent.
   *
   * @return attempts that will not end, as their nodes are gone
   */
  List<PartitionState.Attempt> tick() {
    long now = partition.node.world().now();
    Set<Long> silent = new HashSet<>();
    for (Worker worker : List.copyOf(workers.values())) {
      if (worker.poll.filter(poll -> poll.until() <= now).isPresent() && worker.promised == 0) {
        reply(worker, List.of());
      }
      if (worker.promised == 0 && isGone(worker, now)) {
        silent.add(worker.session);
      }
    }
    List<PartitionState.Attempt> lost =
        partition.attempts.values().stream()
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
    return workers.values().stream().anyMatch(worker -> worker.poll.isPresent());
  }

  /** Whether any node works on this partition. */
  boolean hasWorkers() {
    return !workers.isEmpty();
  }

  /** The nodes that do. */
  List<Id> nodes() {
    return workers.values().stream().map(worker -> worker.node).distinct().toList();
  }

  /** The term is over: nodes ask the next leader. */
  void end() {
    workers.values().forEach(worker -> worker.poll.ifPresent(this::dismiss));
  }
}
