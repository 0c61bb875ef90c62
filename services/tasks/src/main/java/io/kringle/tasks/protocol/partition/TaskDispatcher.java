package io.kringle.tasks.protocol.partition;

import static java.util.Objects.requireNonNull;

import io.kringle.common.Failure;
import io.kringle.common.LostWork;
import io.kringle.common.Result;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.OpenRequest;
import io.kringle.ring.Id;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Assigns due tasks to workers with free slots. An attempt is committed before its worker learns of
 * it. Workers poll continuously and list the attempts that they hold, which serves as their
 * heartbeat and lets lost assignments be resent.
 */
final class TaskDispatcher {
  /** A busy worker gets a response within this time, so that it polls again within its lease. */
  private static final Duration BUSY_POLL_TIMEOUT = Duration.ofSeconds(1);

  /**
   * For this long, a new worker gets no task while other workers have attempts. It may be one of
   * them that has moved here, and its former node needs a moment to hand back the earlier tasks.
   */
  private static final Duration HANDOVER = Duration.ofMillis(250);

  /** For at most this long, a {@linkplain LostWork suspect} keeps the others from its worker. */
  private static final Duration MAX_APART = Duration.ofMinutes(1);

  /** A response above this size takes no further task; the largest task still fits on top. */
  private static final int MAX_BATCH_BYTES = 512 * 1024;

  /** No further task starts while the uncommitted attempts have more bytes than this. */
  private static final int MAX_PROMISED_BYTES = 4 << 20;

  /** One call passes over at most this many expired tasks. */
  private static final int MAX_LATE = 2_048;

  /** The assumed heap of a worker with its poll, and of each token that the poll lists. */
  private static final int WORKER_BYTES = 1_024;

  private static final int TOKEN_BYTES = 64;

  private static final Duration RETRY_DELAY = Duration.ofMillis(20);

  private final PartitionState partition;
  private final Map<Long, Worker> workers = new LinkedHashMap<>();

  private long tickedAt;
  private long heldTokens;
  private long allPromisedBytes;

  TaskDispatcher(PartitionState partition) {
    this.partition = partition;
    this.tickedAt = partition.context.now();

    for (PartitionState.Running attempt : partition.attempts.values()) {
      // A worker of the previous leader is not new.
      Worker known = worker(attempt.claim().node(), attempt.claim().session());
      known.firstSeen = known.lastSeen - HANDOVER.toNanos();
    }
  }

  private final class Worker {
    final Id node;
    final long session;
    long firstSeen = partition.context.now();
    long lastSeen;

    /** Since when it could have polled. The time in which its poll is held does not count. */
    long silentSince;

    /** Whether it has {@linkplain HandlerProgress stalled}, and gets tasks only if all have. */
    boolean isAvoided;

    /** The claim of the latest suspect that it was given, and when. */
    Optional<Long> suspect = Optional.empty();

    long suspectSince;

    /** The worker's unanswered poll. */
    Optional<PendingPoll> poll = Optional.empty();

    /** The number and bytes of the worker's uncommitted attempts. */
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

    boolean hasSuspect() {
      return partition.context.now() - suspectSince < MAX_APART.toNanos()
          && suspect
              .filter(token ->
                  promised > 0
                      || partition.attempts.values().stream()
                          .anyMatch(each -> each.claim().token() == token))
              .isPresent();
    }

    void promise(PartitionState.Attempt attempt) {
      if (LostWork.isSuspect(attempt.task().losses())) {
        suspect = Optional.of(attempt.claim().token());
        suspectSince = partition.context.now();
      }
      promised++;
      promisedBytes += bytes(attempt);
      allPromisedBytes += bytes(attempt);
    }

    /** Called when the attempts are committed or rejected. */
    void settle(List<PartitionState.Attempt> attempts) {
      promised -= attempts.size();
      int bytes = attempts.stream().mapToInt(TaskDispatcher::bytes).sum();
      promisedBytes -= bytes;
      allPromisedBytes -= bytes;
    }

    int heldTokens() {
      return poll.map(each -> each.holding().size()).orElse(0);
    }

    void setPoll(Optional<PendingPoll> next) {
      heldTokens -= heldTokens();
      poll = next;
      heldTokens += heldTokens();
    }

    /**
     * Returns whether this worker belongs to an earlier run of the other's node. The upper half of
     * a session is the boot id; one run may have several workers.
     */
    boolean isBefore(Worker other) {
      return other.node.equals(node)
          && other.session >>> Integer.SIZE != session >>> Integer.SIZE
          && other.lastSeen > lastSeen;
    }
  }

  private static int bytes(PartitionState.Attempt attempt) {
    return (int) attempt.task().bytes();
  }

  long heapBytes() {
    return pollBytes() + allPromisedBytes;
  }

  private long pollBytes() {
    return (long) WORKER_BYTES * workers.size() + TOKEN_BYTES * heldTokens;
  }

  private record PendingPoll(
      int freeSlots,
      boolean waits,
      Set<Long> holding,
      OpenRequest<TaskMessage.PollResponse> request) {}

  private Worker worker(Id node, long session) {
    Worker worker = workers.computeIfAbsent(session, none -> new Worker(node, session));
    worker.lastSeen = partition.context.now();
    worker.silentSince = worker.lastSeen;
    return worker;
  }

  void onPoll(TaskMessage.PollRequest request, OpenRequest<TaskMessage.PollResponse> open) {
    // Even a rejected poll of a known worker counts as its heartbeat.
    boolean isFull =
        pollBytes() + (long) TOKEN_BYTES * request.holding().size() > partition.maxWorkerBytes();
    if (isFull) {
      if (workers.containsKey(request.session())) {
        worker(request.node(), request.session());
      }
      open.complete(
          Result.failed(
              Failure.Kind.OVERLOADED,
              "the queue has more workers than its leader has memory for; stop some, or raise the"
                  + " heap"));
      return;
    }
    Worker worker = worker(request.node(), request.session());
    request
        .profile()
        .ifPresent(profile -> partition.workerNames.learn(worker.session, worker.node, profile));
    worker.isAvoided = request.isAvoided();
    // A new poll means that the worker has abandoned the previous one.
    worker.poll.ifPresent(this::dismiss);
    Duration hold = request.holding().isEmpty() ? OpenRequest.MAX_WAIT : BUSY_POLL_TIMEOUT;
    worker.setPoll(
        Optional.of(
            new PendingPoll(
                request.slots(), request.waits(), new HashSet<>(request.holding()), open)));
    open.expireAfter(hold, () -> expire(worker));
    if (worker.promised == 0) {
      resendMissing(worker);
    }
  }

  /** A poll whose tasks are not committed yet gets no response, so the worker sends it again. */
  private void expire(Worker worker) {
    if (worker.heldTokens() > 0) {
      worker.silentSince = partition.context.now();
    }
    if (worker.promised == 0) {
      reply(worker, List.of());
    } else {
      worker.setPoll(Optional.empty());
    }
  }

  /** Resends the worker's attempts that its poll does not list, as many as fit. */
  private void resendMissing(Worker worker) {
    PendingPoll poll = worker.poll.orElseThrow();
    List<TaskMessage.Assignment> missing = missing(worker.session, poll.holding());
    if (!missing.isEmpty()) {
      reply(worker, missing);
    }
  }

  /** Makes the dry run of {@link #onPoll}. */
  void prefetch(TaskMessage.PollRequest request) {
    missing(request.session(), new HashSet<>(request.holding()));
  }

  private List<TaskMessage.Assignment> missing(long session, Set<Long> holding) {
    List<TaskMessage.Assignment> missing = new ArrayList<>();
    long bytes = 0;
    for (PartitionState.Running attempt : partition.attempts.values()) {
      if (bytes <= MAX_BATCH_BYTES
          && attempt.claim().session() == session
          && !holding.contains(attempt.claim().token())) {
        partition.load(attempt).map(TaskDispatcher::assignment).ifPresent(missing::add);
        bytes += attempt.task().bytes();
      }
    }
    return missing;
  }

  private void reply(Worker worker, List<TaskMessage.Assignment> runs) {
    PendingPoll poll = worker.poll.orElseThrow();
    worker.setPoll(Optional.empty());
    Set<Long> revoked = new HashSet<>(poll.holding());
    partition.attempts.values().forEach(attempt -> revoked.remove(attempt.claim().token()));
    TaskMessage.PollResponse response =
        new TaskMessage.PollResponse(
            runs, List.copyOf(revoked), hasBacklog() && !isPassedOver(worker), partitions());
    if (revoked.isEmpty()) {
      poll.request().respondNow(response);
    } else {
      poll.request().respond(response);
    }
  }

  private void dismiss(PendingPoll poll) {
    poll.request()
        .respondNow(new TaskMessage.PollResponse(List.of(), List.of(), true, partitions()));
  }

  private int partitions() {
    return partition.metadata().layout().partitions();
  }

  private boolean hasBacklog() {
    return !partition.isSuspended()
        && partition.fairQueue.hasDue()
        && new DispatchLimiter(partition).available() > 0;
  }

  /** Responds to the polls that a round of dispatching left without tasks, unless they may wait. */
  void replyToRemaining() {
    for (Worker worker : workers.values()) {
      if (worker.promised == 0 && worker.poll.filter(poll -> !mayWait(worker, poll)).isPresent()) {
        reply(worker, List.of());
      }
    }
  }

  /** Slots must not be tied up here while other partitions may have tasks for them. */
  private boolean mayWait(Worker worker, PendingPoll poll) {
    return poll.waits()
        && (poll.freeSlots() > 0 ? partitions() == 1 : !hasBacklog() || isPassedOver(worker));
  }

  private boolean isPassedOver(Worker worker) {
    return worker.isAvoided && !workers.values().stream().allMatch(each -> each.isAvoided);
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
        task.timeout(),
        attempt.task().history().enqueued());
  }

  /**
   * Assigns due tasks to the workers with the most free slots, in batches if tasks are short.
   *
   * <p>It only passes over expired tasks, so that no task waits for their removal.
   *
   * @param expired takes an expired task that has left the fair queue
   * @param postpone takes a suspect for which each free worker already has another
   * @return the delay after which the call must be repeated; empty if it has done all it can
   */
  Optional<Duration> dispatch(
      Consumer<CollectionView.Found<TaskItem.OpenTask>> expired,
      Consumer<CollectionView.Found<TaskItem.OpenTask>> postpone) {
    Map<Worker, List<PartitionState.Attempt>> given = new LinkedHashMap<>();
    CollectionView.WriteBatch draft = partition.items.batch();
    boolean isStalled = false;
    Optional<CollectionView.Found<TaskItem.OpenTask>> blocked = Optional.empty();
    int late = 0;
    List<PartitionState.Attempt> dispatched = new ArrayList<>();
    int together = partition.runTime.batchSize();
    DispatchLimiter limiter = new DispatchLimiter(partition);
    int maxCount = Math.min(TaskMessage.MAX_TASKS, limiter.available());
    Optional<Worker> free = leastLoaded();
    while (free.isPresent()
        && dispatched.size() < maxCount
        && allPromisedBytes <= MAX_PROMISED_BYTES
        && late < MAX_LATE) {
      Optional<CollectionView.Found<TaskItem.OpenTask>> next = partition.fairQueue.next();
      if (next.isEmpty()) {
        isStalled = partition.fairQueue.isStalled();
        break;
      }
      TaskItem.OpenTask task = next.get().item();
      if (partition.isLate(next.get().key(), task)) {
        expired.accept(next.get());
        late++;
        continue;
      }
      Worker worker =
          LostWork.isSuspect(task.losses())
              ? leastLoaded(each -> !each.hasSuspect()).orElse(null)
              : free.get();
      if (worker == null) {
        blocked = next;
        break;
      }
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
    blocked.ifPresent(postpone);
    if (!isDone || blocked.isPresent() || isStalled || allPromisedBytes > MAX_PROMISED_BYTES) {
      return Optional.of(RETRY_DELAY);
    }
    return late == MAX_LATE ? Optional.of(Duration.ZERO) : Optional.empty();
  }

  private TaskItem.Claim claim(
      CollectionView.Found<TaskItem.OpenTask> task, Worker worker, DispatchLimiter limiter) {
    long token = partition.context.random().nextLong();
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
      partition.items.whenCommitted(() -> decided(given));
    }
    return refusal.isEmpty();
  }

  private Optional<Worker> leastLoaded() {
    return leastLoaded(any -> true);
  }

  private Optional<Worker> leastLoaded(Predicate<Worker> isEligible) {
    Worker max = null;
    for (Worker worker : workers.values()) {
      if (worker.freeSlots() > (max == null ? 0 : max.freeSlots())
          && !awaitsHandover(worker)
          && !isPassedOver(worker)
          && isEligible.test(worker)) {
        max = worker;
      }
    }
    return Optional.ofNullable(max);
  }

  /** A poll that may not wait is exempt: its worker would repeat it without a pause. */
  private boolean awaitsHandover(Worker worker) {
    return partition.context.now() - worker.firstSeen < HANDOVER.toNanos()
        && worker.poll.filter(poll -> mayWait(worker, poll)).isPresent()
        && (partition.attempts.values().stream()
                .anyMatch(attempt -> attempt.claim().session() != worker.session)
            || workers.values().stream()
                .anyMatch(other -> other.promised > 0 && other.session != worker.session));
  }

  private void decided(Map<Worker, List<PartitionState.Attempt>> given) {
    given.forEach((worker, attempts) -> {
      worker.settle(attempts);
      if (worker.poll.isPresent()) {
        reply(worker, attempts.stream().map(TaskDispatcher::assignment).toList());
      }
    });
  }

  /** Returns the attempts of workers that are gone. */
  List<PartitionState.Running> tick() {
    long now = partition.context.now();
    long gap = now - tickedAt;
    tickedAt = now;
    if (gap > BUSY_POLL_TIMEOUT.toNanos()) {
      // This node was paused, so the polls of that time are still unread.
      workers.values().forEach(each -> each.silentSince += Math.min(gap, now - each.silentSince));
    }
    Set<Long> silent = new HashSet<>();

    Map<Id, Worker> latest = new HashMap<>();
    for (Worker worker : workers.values()) {
      latest.merge(
          worker.node, worker, (one, other) -> other.lastSeen > one.lastSeen ? other : one);
    }
    for (Worker worker : workers.values()) {
      if (worker.promised == 0 && isGone(worker, latest.getOrDefault(worker.node, worker), now)) {

        silent.add(worker.session);
      }
    }
    List<PartitionState.Running> lost =
        partition.attempts.values().stream()
            .filter(attempt -> silent.contains(attempt.claim().session()))
            .toList();
    // A worker stays until its attempts are released, which may need a retry.
    lost.forEach(attempt -> silent.remove(attempt.claim().session()));
    for (long session : silent) {
      Worker gone = requireNonNull(workers.remove(session));
      partition.workerNames.forget(session);
      gone.poll.ifPresent(this::dismiss);
      gone.setPoll(Optional.empty());
    }
    return lost;
  }

  private boolean isGone(Worker worker, Worker latestOfNode, long now) {
    return now - worker.silentSince > partition.config.workerLease().toNanos()
        || worker.isBefore(latestOfNode);
  }

  /** Names the workers that finish nothing. */
  List<String> stalledWorkers() {
    return workers.values().stream()
        .filter(worker -> worker.isAvoided)
        .map(worker -> partition.workerNames.of(worker.session, worker.node))
        .toList();
  }

  boolean hasRequests() {
    return workers.values().stream().anyMatch(worker -> worker.poll.isPresent());
  }

  boolean hasWorkers() {
    return !workers.isEmpty();
  }

  List<Id> nodes() {
    return workers.values().stream().map(worker -> worker.node).distinct().toList();
  }
}
