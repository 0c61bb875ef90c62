package io.kringle.tasks.protocol.partition;

import io.kringle.common.Failure;
import io.kringle.common.Timer;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.service.CollectionContext;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.LedCollections;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.tasks.BulkAction;
import io.kringle.tasks.TasksConfig;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.support.Partitions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Serves one partition of a queue for one leader term: routes requests to its components and runs
 * its timers. The next leader rebuilds all in-memory state from the stored items.
 */
public final class PartitionLeader implements LedCollections.Led {
  /** The types that {@link #onRequest} accepts. */
  public static final List<Class<? extends Message>> REQUEST_TYPES =
      List.of(
          TaskMessage.Enqueue.class,
          TaskMessage.PollRequest.class,
          TaskMessage.ReportResults.class,
          TaskMessage.CancelOrRetry.class,
          TaskMessage.SetPaused.class,
          TaskMessage.SetLimits.class,
          TaskMessage.SetRetries.class,
          TaskMessage.CreateQueue.class,
          TaskMessage.RemoveDead.class,
          TaskMessage.PutSchedule.class,
          TaskMessage.UpdateSchedule.class,
          TaskMessage.StartJob.class,
          TaskMessage.DeletePartition.class,
          TaskMessage.GetJob.class,
          TaskMessage.FindSchedule.class,
          TaskMessage.ListSchedules.class,
          TaskMessage.FindTask.class,
          TaskMessage.ListTasks.class,
          TaskMessage.GetLayout.class,
          TaskMessage.CountTasks.class);

  private static final Duration TICK_INTERVAL = Duration.ofMillis(100);

  private static final Duration IDLE_TICK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration RETRY_DELAY = Duration.ofMillis(20);
  private static final Message DONE = new TaskMessage.Ack(true);

  /** The assumed heap of the components, the metadata and the clock. */
  private static final int OWN_BYTES = 5_120;

  private final PartitionState partition;
  private final EnqueueHandler enqueues;

  private final TaskDispatcher dispatcher;
  private final TaskCompleter completer;
  private final Scheduler schedules;
  private final TaskQueries queries;
  private final BulkJobs jobs;
  private final LeaderTerm term;
  private final Map<Class<?>, BiConsumer<TaskMessage, Consumer<Message>>> handlers =
      new HashMap<>();
  private boolean isTickScheduled;
  private boolean isOver;

  /** The timer that dispatches before the next tick. */
  private Timer alarm = () -> {};

  private long alarmAt = Long.MAX_VALUE;

  /** Loads the partition; {@code evict} discards this instance once the partition is deleted. */
  public PartitionLeader(
      CollectionContext node,
      TasksConfig config,
      Id collection,
      LeaderTerm term,
      PartitionClocks clocks,
      Consumer<PartitionLeader> evict) {
    this.term = term;
    this.partition = new PartitionState(node, config, collection, clocks);
    this.dispatcher = new TaskDispatcher(partition);
    this.completer = new TaskCompleter(partition);
    this.enqueues = new EnqueueHandler(partition, completer);
    this.queries = new TaskQueries(partition, dispatcher, completer);
    this.schedules = new Scheduler(partition, queries, completer);
    this.jobs = new BulkJobs(partition, completer, this::dispatch, () -> evict.accept(this));
    registerHandlers();
    scheduleTick();
  }

  private void registerHandlers() {
    onChange(TaskMessage.Enqueue.class, enqueues::add);
    onChange(TaskMessage.PollRequest.class, dispatcher::onPoll);
    onChange(TaskMessage.ReportResults.class, completer::onResults);
    onChange(TaskMessage.CancelOrRetry.class, completer::cancelOrRetry);
    onChange(
        TaskMessage.SetPaused.class,
        (set, reply) ->
            configure(set.queue(), partition.metadata().withPaused(set.isPaused()), reply));
    onChange(
        TaskMessage.SetLimits.class,
        (set, reply) ->
            configure(set.queue(), partition.metadata().withLimits(set.limits()), reply));
    on(
        TaskMessage.SetRetries.class,
        (set, reply) ->
            configure(set.queue(), partition.metadata().withRetries(set.retries()), reply));
    on(TaskMessage.CreateQueue.class, this::create);
    on(TaskMessage.RemoveDead.class, completer::removeDead);
    on(TaskMessage.PutSchedule.class, schedules::put);
    on(TaskMessage.UpdateSchedule.class, schedules::update);
    on(TaskMessage.StartJob.class, jobs::start);
    on(TaskMessage.DeletePartition.class, jobs::deletePartition);
    onQuery(TaskMessage.GetJob.class, get -> jobs.status());
    onQuery(TaskMessage.FindSchedule.class, schedules::find);
    onQuery(TaskMessage.ListSchedules.class, schedules::list);
    onQuery(
        TaskMessage.FindTask.class,
        find -> new TaskMessage.FindTaskResponse(queries.find(find.id())));
    onQuery(TaskMessage.ListTasks.class, list -> new TaskMessage.TaskPage(queries.list(list)));
    onQuery(TaskMessage.GetLayout.class, get -> layout());
    onQuery(TaskMessage.CountTasks.class, count -> counts());
  }

  private <R extends TaskMessage> void on(Class<R> type, BiConsumer<R, Consumer<Message>> handler) {
    handlers.put(type, (request, reply) -> handler.accept(type.cast(request), reply));
  }

  /** Registers a request after which tasks may be able to start. */
  private <R extends TaskMessage> void onChange(
      Class<R> type, BiConsumer<R, Consumer<Message>> handler) {
    on(type, handler.andThen((request, reply) -> dispatch()));
  }

  private <R extends TaskMessage> void onQuery(Class<R> type, Function<R, Message> query) {
    on(type, (request, reply) -> partition.reply(query.apply(request), reply));
  }

  @Override
  public CollectionView view() {
    return partition.items;
  }

  @Override
  public long heapBytes() {
    return OWN_BYTES
        + partition.heapBytes()
        + enqueues.heapBytes()
        + dispatcher.heapBytes()
        + completer.heapBytes()
        + schedules.heapBytes();
  }

  @Override
  public long cachedBytes() {
    return partition.fairQueue.cachedBytes() + completer.cachedBytes();
  }

  @Override
  public void dropCaches() {
    partition.fairQueue.dropCaches();
    completer.dropCaches();
  }

  @Override
  public Id collection() {
    return partition.collection;
  }

  @Override
  public LeaderTerm term() {
    return term;
  }

  /** Returns whether the partition has no work to do and no status to report. */
  @Override
  public boolean isIdle() {
    return !isInUse()
        && partition.metadata().open() == 0
        && completer.dead().size() == 0
        && partition.job().isDone()
        && partition.items.isSettled();
  }

  /** Any open task counts: its delay, back-off, expiry and age all go by the arc's clock. */
  @Override
  public boolean hasDeadline() {
    TaskItem.Metadata metadata = partition.metadata();
    return metadata.open() > 0
        || schedules.hasPeriod()
        || metadata
            .limits()
            .filter(rate -> partition.now() - metadata.time() < rate.periodMillis())
            .isPresent();
  }

  /** Responds to a request, now or later. */
  public void onRequest(TaskMessage request, Consumer<Message> reply) {
    if (request instanceof TaskMessage.OfQueue named && !belongsTo(named.queue())) {
      reply.accept(
          new TaskMessage.Rejected(
              Failure.Kind.INVALID, "the request was sent to a partition of another queue"));
    } else if (conflictsWithJob(request)) {
      reply.accept(partition.busy());
    } else if (request instanceof TaskMessage.ReportResults && partition.isDeleting()) {
      partition.reply(new TaskMessage.ResultsAck(), reply);
    } else {
      Objects.requireNonNull(handlers.get(request.getClass())).accept(request, reply);
    }
    scheduleTick();
  }

  private boolean belongsTo(String queue) {
    return queue.equals(queue()) || Partitions.find(queue, collection()).isPresent();
  }

  /** A deletion excludes other changes. A purge would take a retried task for an old one. */
  private boolean conflictsWithJob(TaskMessage request) {
    if (request instanceof TaskMessage.CancelOrRetry change) {
      return partition.isDeleting() || (change.retries() && partition.isRunning(BulkAction.PURGE));
    }
    return partition.isDeleting()
        && (request instanceof TaskMessage.RemoveDead
            || request instanceof TaskMessage.PutSchedule
            || request instanceof TaskMessage.UpdateSchedule
            || request instanceof TaskMessage.SetPaused
            || request instanceof TaskMessage.SetLimits
            || request instanceof TaskMessage.SetRetries
            || request instanceof TaskMessage.CreateQueue);
  }

  /** Cleans up after a deleted queue. Called periodically for each collection that has items. */
  public void cleanUp() {
    if (queue().isEmpty() && !partition.isDeleting()) {
      enqueues.removeOldSessions();
    }
  }

  private void create(TaskMessage.CreateQueue request, Consumer<Message> reply) {
    if (queue().isEmpty()) {
      TaskItem.Layout layout = partition.metadata().layout().next(request.partitions());
      change(
          named(request.queue()).withLayout(layout), new TaskMessage.CurrentLayout(layout), reply);
      dispatch();
    } else {
      partition.reply(layout(), reply);
    }
  }

  private Message layout() {
    return new TaskMessage.CurrentLayout(partition.metadata().layout());
  }

  private TaskItem.Metadata named(String queue) {
    return partition.metadata().named(queue);
  }

  /**
   * A request that changes nothing, such as resuming an unknown queue, does not create the queue.
   */
  private void configure(String queue, TaskItem.Metadata changed, Consumer<Message> reply) {
    if (queue().isEmpty() && changed.equals(partition.metadata())) {
      partition.reply(Optional.empty(), DONE, reply);
    } else {
      change(changed.named(queue), DONE, reply);
    }
  }

  private void change(TaskItem.Metadata metadata, Message response, Consumer<Message> reply) {
    partition.reply(partition.change(partition.items.batch(), metadata), response, reply);
  }

  public TaskMessage.TaskCounts counts() {
    return queries.counts();
  }

  /** Returns the name of the queue; empty if it was never used or is deleted. */
  public String queue() {
    return partition.metadata().queue();
  }

  private void dispatch() {
    if (isOver || !dispatcher.hasWorkers()) {
      return;
    }
    boolean mayBegin = !partition.isSuspended();
    if (mayBegin && !dispatcher.dispatch(completer::expired)) {
      // Polls stay open until then, or workers would poll again without a pause.
      dispatchAfter(RETRY_DELAY);
      return;
    }
    dispatcher.replyToRemaining();
    if (mayBegin && dispatcher.hasRequests()) {
      DispatchLimiter limiter = new DispatchLimiter(partition);
      (limiter.available() > 0 ? partition.fairQueue.untilDue() : limiter.untilRefill())
          .filter(millis -> millis >= 0 && millis < TICK_INTERVAL.toMillis())
          .ifPresent(millis -> dispatchAfter(Duration.ofMillis(Math.max(1, millis))));
    }
  }

  /** Keeps only the earliest alarm, because each dispatch sets the next one. */
  private void dispatchAfter(Duration delay) {
    long at = partition.node.world().now() + delay.toNanos();
    if (at < alarmAt) {
      alarm.cancel();
      alarmAt = at;
      alarm = partition.node.world().after(delay, this::onAlarm);
    }
  }

  private void onAlarm() {
    alarmAt = Long.MAX_VALUE;
    dispatch();
  }

  private boolean isInUse() {
    return dispatcher.hasWorkers() || !schedules.isEmpty();
  }

  /** Ticks only while the partition has workers or schedules. */
  private void scheduleTick() {
    if (!isTickScheduled && !isOver && isInUse()) {
      isTickScheduled = true;
      Duration longest = dispatcher.hasWorkers() ? TICK_INTERVAL : IDLE_TICK_INTERVAL;
      // A schedule that is already due could not be committed, so retry after a delay.
      long untilDue =
          schedules
              .untilDue()
              .map(due -> due > 0 ? due : RETRY_DELAY.toMillis())
              .orElse(Long.MAX_VALUE);
      partition
          .node
          .world()
          .after(Duration.ofMillis(Math.min(longest.toMillis(), untilDue)), this::tick);
    }
  }

  private void tick() {
    isTickScheduled = false;
    if (isOver) {
      return;
    }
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

  @Override
  public void end() {
    isOver = true;
    jobs.end();
    dispatcher.end();
  }

  public void checkInvariants() {
    partition.checkInvariants();
  }
}
