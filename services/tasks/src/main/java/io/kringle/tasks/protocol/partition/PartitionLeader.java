package io.kringle.tasks.protocol.partition;

import io.kringle.Finding;
import io.kringle.Names;
import io.kringle.common.Alarm;
import io.kringle.common.Deduplication;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.HealthReport;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.ItemPrefetcher;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.ReplicatedService;
import io.kringle.replication.service.ServiceBuilder;
import io.kringle.replication.service.ServiceContext;
import io.kringle.replication.service.ServiceState;
import io.kringle.ring.Message;
import io.kringle.tasks.BulkAction;
import io.kringle.tasks.TasksConfig;
import io.kringle.tasks.messages.QueueItem;
import io.kringle.tasks.messages.QueueMessage;
import io.kringle.tasks.messages.ScheduleMessage;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.support.Partitions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Serves one partition of a queue for one leader term: routes requests to its components and runs
 * its timers. The next leader rebuilds all in-memory state from the stored items.
 */
public final class PartitionLeader implements ServiceState {
  /** The requests after which tasks may be able to start. */
  private static final List<Class<?>> DISPATCHING =
      List.of(
          TaskMessage.Enqueue.class,
          TaskMessage.PollRequest.class,
          TaskMessage.ReportResults.class,
          TaskMessage.CancelOrRetry.class,
          QueueMessage.SetPaused.class,
          QueueMessage.SetLimits.class,
          QueueMessage.CreateQueue.class);

  private static final Duration TICK_INTERVAL = Duration.ofMillis(100);

  private static final Duration IDLE_TICK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration RETRY_DELAY = Duration.ofMillis(20);
  private static final TaskMessage.Ack DONE = new TaskMessage.Ack(true);

  /** The assumed heap of the components, the metadata and the clock. */
  private static final int OWN_BYTES = 5_120;

  /** Outlasts the default back-off between the attempts of a task. */
  private static final Duration CULPRIT_RETENTION = Duration.ofMinutes(5);

  private final PartitionState partition;
  private final EnqueueHandler enqueues;

  private final TaskDispatcher dispatcher;
  private final TaskCompleter completer;
  private final ScheduleRunner schedules;
  private final TaskQueries queries;
  private final BulkJobs jobs;
  private final TaskExpiry deadlines;

  private final Alarm nextTick;

  /** Dispatches before the next tick. Each dispatch sets it again. */
  private final Alarm nextDispatch;

  private PartitionLeader(ServiceContext context, TasksConfig config, PartitionClocks clocks) {
    this.nextTick = new Alarm(context, this::tick);
    this.nextDispatch = new Alarm(context, this::dispatch);
    this.partition = new PartitionState(context, config, clocks, this::dispatch, this::watch);
    this.dispatcher = new TaskDispatcher(partition);
    this.completer = new TaskCompleter(partition);
    this.enqueues = new EnqueueHandler(partition, completer);
    this.queries = new TaskQueries(partition, dispatcher);
    this.schedules = new ScheduleRunner(partition, queries, completer);
    this.jobs = new BulkJobs(partition, completer, this::dispatch);
    this.deadlines = new TaskExpiry(partition, completer);
    deadlines.begin();
    scheduleTick();
  }

  /** Defines the service of the partitions that are stored in collections of a kind. */
  public static ServiceBuilder<PartitionLeader> service(CollectionKind kind, TasksConfig config) {
    PartitionClocks clocks = new PartitionClocks();
    return ReplicatedService.of(kind, context -> new PartitionLeader(context, config, clocks))
        .command(TaskMessage.Enqueue.class, (leader, add) -> leader.enqueues.add(add))
        .longPoll(
            TaskMessage.PollRequest.class,
            (leader, poll, open) -> leader.dispatcher.onPoll(poll, open))
        .idempotent(
            TaskMessage.ReportResults.class, (leader, report) -> leader.completer.onResults(report))
        .command(
            TaskMessage.CancelOrRetry.class,
            (leader, change) -> leader.completer.cancelOrRetry(change))
        .command(TaskMessage.RemoveDead.class, (leader, dead) -> leader.completer.removeDead(dead))
        .command(QueueMessage.CreateQueue.class, PartitionLeader::create)
        .command(
            QueueMessage.SetPaused.class,
            (leader, set) -> leader.configure(set.queue(), old -> old.withPaused(set.isPaused())))
        .command(
            QueueMessage.SetLimits.class,
            (leader, set) -> leader.configure(set.queue(), old -> old.withLimits(set.limits())))
        .command(
            QueueMessage.SetRetries.class,
            (leader, set) -> leader.configure(set.queue(), old -> old.withRetries(set.retries())))
        .command(ScheduleMessage.PutSchedule.class, (leader, put) -> leader.schedules.put(put))
        .command(
            ScheduleMessage.UpdateSchedule.class, (leader, set) -> leader.schedules.update(set))
        .idempotent(QueueMessage.StartJob.class, (leader, start) -> leader.jobs.start(start))
        .longPoll(
            QueueMessage.DeletePartition.class,
            (leader, delete, open) -> leader.jobs.deletePartition(delete, open))
        .longPoll(QueueMessage.GetJob.class, (leader, get, open) -> leader.jobs.awaitEnd(open))
        .query(ScheduleMessage.FindSchedule.class, (leader, find) -> leader.schedules.find(find))
        .query(ScheduleMessage.ListSchedules.class, (leader, list) -> leader.schedules.list(list))
        .query(
            TaskMessage.FindTask.class,
            (leader, find) -> page(leader.queries.find(find.id()).stream().toList()))
        .query(TaskMessage.ListTasks.class, (leader, list) -> page(leader.queries.list(list)))
        .query(QueueMessage.GetLayout.class, (leader, get) -> leader.layout())
        .query(QueueMessage.CountTasks.class, (leader, count) -> Result.ok(leader.counts()))
        .prefetch(PartitionState::prefetch, PartitionLeader::prefetchKeys)
        .describedAs(items -> new SuspendedPartition(items).describe())
        .keepOnDelete((items, _) -> new SuspendedPartition(items).remainder())
        .onIncompleteRecovery(PartitionMender::mend)
        .onRestore(PartitionLeader::restored);
  }

  private static Optional<Message> restored(String key, Message item) {
    return switch (item) {
      case TaskItem.SenderCursor sender ->
          Optional.of(
              new TaskItem.SenderCursor(
                  sender.cursor().restored(), sender.task(), sender.expires()));
      case TaskItem.EnqueueReceipt receipt ->
          Optional.of(
              new TaskItem.EnqueueReceipt(
                  receipt.fingerprint(),
                  receipt.result(),
                  receipt.expires() + Deduplication.RESTORE_EXTENSION.toMillis()));
      default -> Optional.of(item).filter(_ -> PartitionKeys.isRestored(key, item));
    };
  }

  private static Result<TaskMessage.TaskPage> page(List<TaskMessage.TaskInfo> tasks) {
    return Result.ok(new TaskMessage.TaskPage(tasks));
  }

  /** Reports the workers that finish nothing, and the tasks that seem to end their workers. */
  public void reportHandlers(HealthReport report) {
    String name = Names.abbreviate(queue());
    report.warnings(
        Finding.HANDLER_STALLED,
        dispatcher.stalledWorkers().stream()
            .map(worker ->
                "the attempts of "
                    + name
                    + " on "
                    + worker
                    + " time out, and none finishes; take a thread dump, and restart it")
            .toList());
    report.actions(
        Finding.WORK_LOSES_PROCESSES,
        partition.culprits.keySet().stream()
            .filter(id ->
                partition.context.now() - Objects.requireNonNull(partition.culprits.get(id))
                    < CULPRIT_RETENTION.toNanos())
            .map(id ->
                "task "
                    + partition.externalId(id)
                    + " of "
                    + name
                    + " keeps losing its workers, and may be what ends them; fix its handler,"
                    + " or cancel it")
            .toList(),
        "task list");
  }

  @Override
  public long heapBytes() {
    return OWN_BYTES
        + partition.heapBytes()
        + dispatcher.heapBytes()
        + completer.heapBytes()
        + schedules.heapBytes()
        + jobs.heapBytes()
        + deadlines.heapBytes();
  }

  @Override
  public long cachedBytes() {
    return partition.fairQueue.cachedBytes() + completer.cachedBytes();
  }

  @Override
  public void dropCached() {
    partition.fairQueue.dropCached();
    completer.dropCached();
  }

  /** Returns whether the partition has no work to do and no status to report. */
  @Override
  public boolean isIdle() {
    return !isInUse()
        && partition.metadata().open() == 0
        && partition.dead.isEmpty()
        && partition.job().isDone()
        && !partition.expiring.isSweeping()
        && !partition.oldOutcomes.isSweeping();
  }

  @Override
  public void sweep() {
    partition.expiring.sweep();
    partition.oldOutcomes.sweep();
    completer.evictOld();
    if (partition.isIsolated()) {
      jobs.removeDeadUntil(partition.now() - partition.config.retention().toMillis());
    }
  }

  /** Any open task counts: its delay, back-off, expiry and age all go by the arc's clock. */
  @Override
  public boolean hasDeadline() {
    QueueItem.Metadata metadata = partition.metadata();
    return metadata.open() > 0
        || schedules.hasPeriod()
        || metadata
            .limits()
            .filter(rate -> partition.now() - metadata.time() < rate.periodMillis())
            .isPresent();
  }

  @Override
  public Optional<Failure> check(LeaderRequest<?> request) {
    if (request instanceof TaskMessage.OfQueue named && !belongsTo(named.queue())) {
      return Optional.of(
          Failure.of(Failure.Kind.INVALID, "the request was sent to a partition of another queue"));
    }
    if (request instanceof TaskMessage.PollRequest && isIdle()) {
      // A worker keeps even an empty partition in memory.
      return partition.context.tokens().refusal();
    }
    if (request instanceof QueueMessage.CountTasks && !partition.dead.isCounted()) {
      return Optional.of(
          Failure.of(
              Failure.Kind.UNAVAILABLE,
              "the queue's leader is still counting its dead tasks; try again"));
    }
    return conflictsWithJob(request) ? Optional.of(partition.busy()) : Optional.empty();
  }

  @Override
  public void prefetch(LeaderRequest<?> request, ItemPrefetcher items) {
    prefetchKeys(request, items);
    if (partition.metadata().limits().isPresent()) {
      items.item(PartitionKeys.START_LOG);
    }
    switch (request) {
      case TaskMessage.Enqueue enqueue -> enqueues.prefetchKeyHolders(enqueue);
      case TaskMessage.PollRequest poll -> dispatcher.prefetch(poll);
      case TaskMessage.ReportResults report -> completer.prefetch(report);
      case TaskMessage.CancelOrRetry change -> {
        completer.prefetchDrops(List.of(change.id()));
        partition.prefetchDead(change.id());
        partition.outcome(change.id());
      }
      case TaskMessage.RemoveDead dead -> {
        partition.prefetchDead(dead.id());
        completer.prefetchRetention(0);
      }
      case TaskMessage.FindTask find -> partition.prefetchDrop(find.id());
      case QueueMessage.StartJob _ -> items.item(PartitionKeys.JOB);
      case TaskMessage.ListTasks list -> queries.prefetch(list);
      default -> schedules.prefetch(request);
    }
  }

  /** Names the items whose keys follow from the request alone. */
  private static void prefetchKeys(LeaderRequest<?> request, ItemPrefetcher items) {
    if (request instanceof TaskMessage.Enqueue enqueue) {
      for (TaskMessage.NewTask task : enqueue.tasks()) {
        PartitionKeys.unique(task).ifPresent(items::item);
        Lanes.key(task).ifPresent(items::item);
      }
      enqueue
          .keysByIndex()
          .values()
          .forEach(key -> items.item(PartitionKeys.EXPIRING + PartitionKeys.receipt(key)));
      enqueue.positions().forEach(each -> items.item(PartitionKeys.sender(each.position())));
    } else if (request instanceof TaskMessage.FindTask find) {
      PartitionKeys.BY_ID.forEach(prefix -> items.item(prefix + find.id()));
    }
  }

  @Override
  public void afterRequest(LeaderRequest<?> request) {
    if (DISPATCHING.contains(request.getClass())) {
      dispatch();
    }
    scheduleTick();
  }

  private boolean belongsTo(String queue) {
    return queue.equals(queue()) || Partitions.find(queue, partition.context.id()).isPresent();
  }

  /** A deletion excludes other changes. A purge would take a retried task for an old one. */
  private boolean conflictsWithJob(LeaderRequest<?> request) {
    if (request instanceof TaskMessage.CancelOrRetry change) {
      return partition.isDeleting() || (change.retries() && partition.isRunning(BulkAction.PURGE));
    }
    return partition.isDeleting()
        && (request instanceof TaskMessage.RemoveDead
            || request instanceof ScheduleMessage.PutSchedule
            || request instanceof ScheduleMessage.UpdateSchedule
            || request instanceof QueueMessage.SetPaused
            || request instanceof QueueMessage.SetLimits
            || request instanceof QueueMessage.SetRetries
            || request instanceof QueueMessage.CreateQueue);
  }

  private Result<QueueItem.Layout> create(QueueMessage.CreateQueue request) {
    if (!queue().isEmpty()) {
      return layout();
    }
    QueueItem.Layout layout = partition.metadata().layout().next(request.partitions());
    QueueItem.Metadata created = partition.metadata().named(request.queue()).withLayout(layout);
    return partition.change(partition.items.batch(), created, layout);
  }

  private Result<QueueItem.Layout> layout() {
    return Result.ok(partition.metadata().layout());
  }

  /**
   * A request that changes nothing, such as resuming an unknown queue, does not create the queue.
   */
  private Result<TaskMessage.Ack> configure(
      String queue, UnaryOperator<QueueItem.Metadata> update) {
    QueueItem.Metadata changed = update.apply(partition.metadata());
    return queue().isEmpty() && changed.equals(partition.metadata())
        ? Result.ok(DONE)
        : partition.change(partition.items.batch(), changed.named(queue), DONE);
  }

  public QueueMessage.TaskCounts counts() {
    return queries.counts();
  }

  /** Returns the name of the queue; empty if it was never used or is deleted. */
  public String queue() {
    return partition.metadata().queue();
  }

  private void watch(String key, TaskItem.OpenTask task) {
    deadlines.watch(key, task);
  }

  private void dispatch() {
    if (!dispatcher.hasWorkers()) {
      return;
    }
    boolean mayBegin = !partition.isSuspended();
    Optional<Duration> retry =
        mayBegin
            ? dispatcher.dispatch(
                late -> watch(PartitionKeys.TASK + late.key(), late.item()), completer::postpone)
            : Optional.empty();
    if (retry.isPresent()) {
      // Polls stay open until then, or workers would poll again without a pause.
      nextDispatch.within(retry.get());
      return;
    }
    dispatcher.replyToRemaining();
    if (mayBegin && dispatcher.hasRequests()) {
      DispatchLimiter limiter = new DispatchLimiter(partition);
      (limiter.available() > 0 ? partition.fairQueue.untilDue() : limiter.untilRefill())
          .filter(millis -> millis >= 0 && millis < TICK_INTERVAL.toMillis())
          .ifPresent(millis -> nextDispatch.within(Duration.ofMillis(Math.max(1, millis))));
    }
  }

  private boolean isInUse() {
    return dispatcher.hasWorkers() || !schedules.isEmpty();
  }

  /** Ticks only while the partition has workers or schedules. */
  private void scheduleTick() {
    if (!nextTick.isSet() && isInUse()) {
      Duration longest = dispatcher.hasWorkers() ? TICK_INTERVAL : IDLE_TICK_INTERVAL;
      // A schedule that is already due could not be committed, so retry after a delay.
      long untilDue =
          schedules
              .untilDue()
              .map(due -> due > 0 ? due : RETRY_DELAY.toMillis())
              .orElse(Long.MAX_VALUE);
      nextTick.within(Duration.ofMillis(Math.min(longest.toMillis(), untilDue)));
    }
  }

  private void tick() {

    if (!partition.isDeleting()) {
      partition.persistClock();
      schedules.tick();
    }

    List<PartitionState.Running> lost = dispatcher.tick();
    if (!lost.isEmpty()) {
      completer.lost(lost);
    }
    dispatch();
    scheduleTick();
  }

  public void checkInvariants() {
    partition.checkInvariants();
  }
}
