package io.kringle.tasks.protocol.partition;

import io.kringle.common.BoundedMap;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.ItemLoader;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.ExpiringKeys;
import io.kringle.replication.service.ServiceContext;
import io.kringle.ring.Message;
import io.kringle.tasks.BulkAction;
import io.kringle.tasks.TasksConfig;
import io.kringle.tasks.messages.QueueItem;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.support.Partitions;
import io.kringle.tasks.protocol.support.RunTimeEstimate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * A leader's view of its queue partition: stored items, waiting tasks and running attempts. {@link
 * EnqueueHandler}, {@link TaskDispatcher} and {@link TaskCompleter} make the decisions.
 *
 * <p>Invariant: an open task is stored at its position, and is either in {@link #attempts} or in
 * the fair queue, never both. A follower in a lane is in neither, nor is a late task that the
 * dispatcher has passed over.
 */
final class PartitionState implements TenantQueue.Source {
  /** Beyond this number of tenant queues, further tenants share queues, and so their turns. */
  private static final int MAX_TENANT_QUEUES = 16_384;

  /** The assumed heap of a claim and its index entries. */
  private static final int CLAIM_BYTES = 256;

  /** The waiting tasks that are loaded at once before the tenant queues are discovered. */
  private static final int FIRST_TASKS_BYTES = 1 << 20;

  /** The time after which work that is due by date looks again at an unchecked clock. */
  static final long CLOCK_CHECK_MILLIS = 500;

  final ServiceContext context;
  final TasksConfig config;

  final CollectionView items;
  final FairQueue fairQueue = new FairQueue(this);
  final RunTimeEstimate runTime = new RunTimeEstimate();
  final Lanes lanes;

  /** The idempotency keys, the cursors of outboxes, and the unique keys of evicted outcomes. */
  final ExpiringKeys<TaskItem.Expiring> expiring;

  /** The outcomes that have left the {@link RetentionQueue} before their time, by id. */
  final ExpiringKeys<TaskItem.TaskOutcome> oldOutcomes;

  final DeadTasks dead;
  final WorkerNames workerNames;

  /** When each of the latest open {@linkplain LostWork#isCulprit culprits} lost a worker, by id. */
  final BoundedMap<String, Long> culprits = new BoundedMap<>(3);

  final Map<String, Running> attempts = new LinkedHashMap<>();
  private final Set<String> claimed = new TreeSet<>();

  private long attemptBytes;

  /** Counts the changes that requeue an existing task; a {@link PurgeJob} watches it. */
  long requeues;

  private QueueItem.Job job = QueueItem.Job.NONE;

  /** Stays set after the deletion: this state is discarded then. */
  private boolean isDeleting;

  private long sequence;
  private QueueItem.Metadata metadata;

  private final PartitionClocks.Clock clock;
  private final ItemLoader loader;
  private final Runnable onLoaded;
  private final BiConsumer<String, TaskItem.OpenTask> onWaiting;
  private final QueueDiscovery discovery;

  /** A running task and its claim. */
  record Attempt(TaskItem.OpenTask task, TaskItem.Claim claim) {
    String position() {
      return claim.position();
    }
  }

  /** An attempt as it is kept in memory. */
  record Running(String id, TaskItem.Claim claim, TaskRef task) {
    String position() {
      return claim.position();
    }

    long heapBytes() {
      return CLAIM_BYTES + task.heapBytes();
    }
  }

  /**
   * Loads the running attempts, and begins to discover the tenant queues.
   *
   * @param onLoaded runs when waiting tasks have been loaded from disk
   * @param onWaiting receives each task that begins to wait, with its item key
   */
  PartitionState(
      ServiceContext context,
      TasksConfig config,
      PartitionClocks clocks,
      Runnable onLoaded,
      BiConsumer<String, TaskItem.OpenTask> onWaiting) {
    this.onWaiting = onWaiting;
    this.loader = context.newLoader();
    this.onLoaded = onLoaded;
    this.config = config;
    this.context = context;
    this.items = context.items();
    this.discovery = new QueueDiscovery(items, fairQueue, context.newLoader(), onLoaded);
    this.lanes = new Lanes(items);
    this.expiring =
        new ExpiringKeys<>(
            context,
            PartitionKeys.EXPIRING,
            TaskItem.Expiring.class,
            item -> byCollectionClock(item.expires()),
            (key, item) -> item instanceof TaskItem.KeyExpiry ? List.of(key) : List.of());
    this.oldOutcomes =
        new ExpiringKeys<>(
            context,
            PartitionKeys.OLD_OUTCOME,
            TaskItem.TaskOutcome.class,
            outcome -> byCollectionClock(RetentionQueue.promisedUntil(outcome, config)),
            (id, outcome) -> outcome.hasOutput() ? List.of(PartitionKeys.OUTPUT + id) : List.of());
    this.dead = new DeadTasks(context, config.maxDead());
    this.workerNames = new WorkerNames(context.host().identities());

    items
        .all(TaskItem.Claim.class, PartitionKeys.CLAIM)
        .map(CollectionView.Found::item)
        .forEach(
            claim -> taskAt(claim.position()).ifPresent(task -> begun(new Attempt(task, claim))));
    this.metadata =
        items
            .find(QueueItem.Metadata.class, PartitionKeys.METADATA)
            .orElse(QueueItem.Metadata.NONE);
    discoverQueues();
    this.sequence = metadata.sequence();
    this.clock = clocks.begin(context.id(), metadata, context.time());
  }

  /** Makes the dry run of building the state of a partition, with all its components. */
  static void prefetch(ServiceContext context) {
    CollectionView items = context.items();
    Lanes lanes = new Lanes(items);
    items
        .all(TaskItem.Claim.class, PartitionKeys.CLAIM)
        .forEach(claim ->
            items
                .find(TaskItem.OpenTask.class, PartitionKeys.TASK + claim.item().position())
                .ifPresent(lanes::prefetch));
    List.of(PartitionKeys.OUTCOME, PartitionKeys.SCHEDULE).forEach(items::prefetchAll);
    DeadTasks.page(items, PartitionKeys.DEAD);
    List.of(PartitionKeys.JOB, PartitionKeys.START_LOG).forEach(context.stored()::get);
    if (items
        .find(QueueItem.Metadata.class, PartitionKeys.METADATA)
        .filter(metadata -> metadata.open() > 0)
        .isPresent()) {
      context.stored().page(PartitionKeys.TASK, FIRST_TASKS_BYTES);
    }
  }

  private void discoverQueues() {
    // Avoids a scan across the deleted rows of a backlog.
    if (metadata.open() != 0) {
      discovery.begin();
    }
  }

  @Override
  public boolean isLoaded(String from, int max) {
    return loader.isLoaded(() -> read(from, max), onLoaded);
  }

  /** Makes the dry run of ending a running attempt. */
  void prefetchEnd(Running running) {
    load(running).ifPresent(attempt -> lanes.prefetch(attempt.task()));
  }

  /** Makes the dry run of cancelling or expiring a task. */
  void prefetchDrop(String id) {
    lanes.behind(id);
    waiting(id).ifPresent(lanes::prefetch);
  }

  /** Makes the dry run of retrying or removing a dead task, and returns its size. */
  long prefetchDead(String id) {
    context.stored().get(PartitionKeys.DEAD + id);
    Optional<TaskItem.OpenTask> dead = deadTask(id);
    dead.flatMap(task -> PartitionKeys.unique(task.task())).ifPresent(context.stored()::get);
    dead.flatMap(task -> Lanes.key(task.task())).ifPresent(context.stored()::get);
    return dead.map(TaskItem.OpenTask::bytes).orElse(0L);
  }

  @Override
  public List<CollectionView.Found<TaskItem.OpenTask>> read(String from, int max) {
    return items
        .from(
            TaskItem.OpenTask.class,
            PartitionKeys.TASK + PartitionKeys.tenantQueue(from),
            PartitionKeys.TASK + from,
            max)
        .stream()
        .map(found -> new CollectionView.Found<>(found.key().substring(1), found.item()))
        .toList();
  }

  @Override
  public boolean isClaimed(String position) {
    return claimed.contains(position);
  }

  @Override
  public long untilDue(String position) {
    if (!PartitionKeys.isByDate(position)) {
      return PartitionKeys.due(position) - now();
    }
    long millis = PartitionKeys.due(position) - wallClock();
    return isWallClockChecked() ? millis : Math.max(millis, CLOCK_CHECK_MILLIS);
  }

  @Override
  public int queueCount() {
    return fairQueue.size();
  }

  /** Returns whether the queue belongs to another feature, so that no person sees its tasks. */
  boolean isIsolated() {
    return !CollectionKind.of(context.id()).equals(Partitions.KIND);
  }

  QueueItem.Metadata metadata() {
    return metadata;
  }

  /** Proposes a batch that changes the number of open tasks by {@code more}. */
  Optional<Failure> change(CollectionView.WriteBatch draft, int more) {
    return change(draft, metadata.plusOpen(more));
  }

  /** Proposes a batch with new metadata. Returns the failure if the leader rejects it. */
  Optional<Failure> change(CollectionView.WriteBatch draft, QueueItem.Metadata changed) {
    QueueItem.Metadata next = clock.stamp(changed, sequence, context.time());
    if (!next.equals(clock.stored())) {
      draft.put(PartitionKeys.METADATA, next);
    }
    Optional<Failure> refusal = items.change(draft);
    if (refusal.isEmpty()) {
      metadata = next;
      clock.store(next);
    }
    return refusal;
  }

  /** Proposes the batch of a command, and returns its response unless the leader rejects it. */
  <R extends Message> Result<R> change(
      CollectionView.WriteBatch draft, QueueItem.Metadata changed, R response) {
    draft.respondWith(response);
    return unless(change(draft, changed), response);
  }

  /** Records the queue's name, which only requests carry. */
  void named(String queue) {
    metadata = metadata.named(queue);
  }

  /** Returns the partition's time in milliseconds. */
  long now() {
    return clock.now(context.time());
  }

  /** The partition's clock may be ahead of the collection's. */
  private long byCollectionClock(long time) {
    return time - (now() - context.time());
  }

  long wallClock() {
    return context.host().world().wallClock();
  }

  /** Until it is, nothing starts or expires by date. */
  boolean isWallClockChecked() {
    return context.host().world().isWallClockChecked();
  }

  /** Persists that the arc's clock went back, so that the next leader knows. */
  void persistClock() {
    if (!metadata.queue().isEmpty() && clock.ahead != metadata.ahead()) {
      // If the change is rejected, the next tick retries.
      change(items.batch(), 0);
    }
  }

  /** Returns an unused position that is due by the arc's clock. */
  String newPosition(TaskMessage.NewTask task, long due) {
    return position(task, false, due);
  }

  private String position(TaskMessage.NewTask task, boolean isByDate, long due) {
    String own = PartitionKeys.tenantQueue(task, isByDate, false);
    boolean overflows = fairQueue.size() >= MAX_TENANT_QUEUES && !fairQueue.contains(own);
    return PartitionKeys.of(
        overflows ? PartitionKeys.tenantQueue(task, isByDate, true) : own, due, sequence++);
  }

  /** Returns the id by which callers know a task of this partition. */
  String externalId(String id) {
    return Partitions.externalId(number(), id);
  }

  /** Returns the number of this partition in its queue. */
  int number() {
    return Partitions.ofCollection(metadata.queue(), context.id());
  }

  /**
   * Returns the position for a first attempt. A wall-clock time is kept even if it has passed,
   * because this leader's clock may be ahead of the next leader's. A delay counts from the end of
   * the current millisecond.
   */
  String firstPosition(TaskMessage.NewTask task) {
    return task.at() == 0
        ? newPosition(task, now() + task.delay() + Long.signum(task.delay()))
        : position(task, true, task.at());
  }

  /** Returns whether a task has expired, by the clock that it is due by. */
  boolean isLate(String position, TaskItem.OpenTask task) {
    return untilExpiry(position, task).filter(millis -> millis <= 0).isPresent();
  }

  /** Returns the milliseconds left for a task to start; empty if it cannot expire. */
  Optional<Long> untilExpiry(String position, TaskItem.OpenTask task) {
    if (task.expires() == 0 || task.attempt() != 0) {
      return Optional.empty();
    }
    // A dead task that was retried has a new deadline, even if its lane gives it its first
    // position.
    boolean isRetried = task.history().ended() != 0;
    return Optional.of(
        PartitionKeys.isByDate(position) && !isRetried
            ? untilDue(position) + task.task().expireAfter()
            : task.expires() - now());
  }

  long heapBytes() {
    return attemptBytes + fairQueue.heapBytes();
  }

  /** Returns the heap that the attempts may take, and likewise the polls: workers choose both. */
  long maxWorkerBytes() {
    return context.host().memory().limitBytes() / 4;
  }

  boolean hasMemoryForAttempts() {
    return attemptBytes < maxWorkerBytes();
  }

  /** Returns an attempt with its task; empty if that cannot be read, which ends the term. */
  Optional<Attempt> load(Running running) {
    return running
        .task()
        .copy()
        .or(() -> taskAt(running.position()))
        .map(task -> new Attempt(task, running.claim()));
  }

  /** Adds a stored or proposed task to the fair queue. */
  void addWaiting(String position, TaskItem.OpenTask task) {
    fairQueue.add(position, task);
    onWaiting.accept(PartitionKeys.TASK + position, task);
  }

  /** Returns the task of an attempt to its place in the fair queue. */
  void restoreWaiting(String position, TaskItem.OpenTask task) {
    fairQueue.restore(position, task);
    onWaiting.accept(PartitionKeys.TASK + position, task);
  }

  /** Adds a task to its lane, if any. Returns false if it becomes a follower. */
  boolean enterLane(CollectionView.WriteBatch draft, TaskItem.OpenTask task) {
    Optional<String> followerKey = lanes.enter(draft, task);
    followerKey.ifPresent(key -> onWaiting.accept(key, task));
    return followerKey.isEmpty();
  }

  void begun(Attempt attempt) {
    Running running = new Running(attempt.task().id(), attempt.claim(), TaskRef.of(attempt.task()));
    attempts.put(running.id(), running);
    attemptBytes += running.heapBytes();
    claimed.add(attempt.position());
  }

  void ended(String id) {
    Running attempt = attempts.remove(id);
    if (attempt != null) {
      attemptBytes -= attempt.heapBytes();
      claimed.remove(attempt.position());
    }
  }

  /** Returns the open task with this id, which may be a follower in a lane. */
  Optional<TaskItem.OpenTask> waiting(String id) {
    return positionOf(id)
        .flatMap(this::taskAt)
        .or(() -> lanes.behind(id).map(CollectionView.Found::item));
  }

  /** Returns the position of an open task; empty for a follower. */
  Optional<String> positionOf(String id) {
    String position =
        items
            .find(TaskItem.Pointer.class, PartitionKeys.MOVED + id)
            .map(TaskItem.Pointer::to)
            .orElse(id);
    return taskAt(position).map(task -> position);
  }

  Optional<TaskItem.OpenTask> taskAt(String position) {
    return items.find(TaskItem.OpenTask.class, PartitionKeys.TASK + position);
  }

  Optional<TaskItem.OpenTask> deadTask(String id) {
    return items.find(TaskItem.OpenTask.class, PartitionKeys.DEAD_TASK + id);
  }

  Optional<TaskItem.TaskOutcome> outcome(String id) {
    return items
        .find(TaskItem.TaskOutcome.class, PartitionKeys.OUTCOME + id)
        .or(() -> oldOutcomes.find(id));
  }

  /** Returns the response, unless the change that it reports was rejected. */
  static <R> Result<R> unless(Optional<Failure> refusal, R response) {
    return refusal.isPresent() ? Result.failed(refusal.get()) : Result.ok(response);
  }

  long sequence() {
    return sequence;
  }

  /** Rebuilds the tenant queues from the collection after a bulk removal. */
  void reloadQueues() {
    fairQueue.clear();
    discoverQueues();
  }

  QueueItem.Job job() {
    return job;
  }

  void reloadJob() {
    job = items.find(QueueItem.Job.class, PartitionKeys.JOB).orElse(QueueItem.Job.NONE);
    if (!isDeleting && isRunning(BulkAction.DELETE)) {
      isDeleting = true;
      // Workers learn from their next response that these attempts are revoked.
      attempts.clear();
      attemptBytes = 0;
      claimed.clear();
      fairQueue.clear();
    }
  }

  boolean isRunning(BulkAction action) {
    return !job.isDone() && job.action() == action;
  }

  boolean isDeleting() {
    return isDeleting;
  }

  boolean isSuspended() {
    return metadata.isPaused() || isDeleting || isRunning(BulkAction.PURGE);
  }

  /** Returns the failure of a request that conflicts with a purge or a deletion. */
  Failure busy() {
    String state = isDeleting ? "deleted" : "purged";
    return Failure.of(Failure.Kind.UNAVAILABLE, "the queue is being " + state + "; try again");
  }

  /**
   * Checks that the claimed positions are those of the attempts, and that no claimed task waits.
   */
  void checkInvariants() {
    if (claimed.size() != attempts.size()) {
      throw new IllegalStateException(
          "there are %d running attempts, but %d tasks are marked as running in queue '%s'"
              .formatted(attempts.size(), claimed.size(), metadata.queue()));
    }
    for (Running attempt : attempts.values()) {
      if (!claimed.contains(attempt.position()) || fairQueue.isWaiting(attempt.position())) {
        throw new IllegalStateException(
            "task %s of queue '%s' is running, but is not marked as running, or still waits for a worker"
                .formatted(attempt.id(), metadata.queue()));
      }
    }
  }
}
