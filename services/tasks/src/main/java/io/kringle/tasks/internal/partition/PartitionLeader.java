package io.kringle.tasks.internal.partition;

import io.kringle.replication.ItemCollections;
import io.kringle.replication.collection.CollectionContext;
import io.kringle.replication.collection.LedCollections;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Timer;
import io.kringle.tasks.BulkAction;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Serves one partition of a queue for one leader term: routes requests to its components and runs
 * its timers. The next leader rebuilds all in-memory state from the stored items.
 */
public final class PartitionLeader implements LedCollections.Led {
  private static final Duration TICK_INTERVAL = Duration.ofMillis(100);

  private static final Duration IDLE_TICK_INTERVAL = Duration.ofSeconds(1);

  /** The delay before a rejected change is retried. */
  private static final Duration RETRY_DELAY = Duration.ofMillis(20);

  private static final Message DONE = new TaskMessage.Ack(true);

  private final PartitionState partition;
  private final EnqueueHandler enqueues;

  private final TaskDispatcher dispatch;
  private final TaskCompleter completer;
  private final Scheduler schedules;
  private final TaskQueries queries;
  private final BulkJobs jobs;
  private final ItemCollections.LeaderTerm term;
  private boolean isTickScheduled;
  private boolean isOver;

  /** The timer that dispatches before the next tick. */
  private Timer alarm = () -> {};

  private long alarmAt = Long.MAX_VALUE;

  /** Loads the partition; {@code evict} discards this instance once the partition is deleted. */
  public PartitionLeader(
      CollectionContext node,
      Id collection,
      ItemCollections.LeaderTerm term,
      PartitionClocks clocks,
      Consumer<PartitionLeader> evict) {
    this.term = term;
    this.partition = new PartitionState(node, collection, clocks);
    this.dispatch = new TaskDispatcher(partition);
    this.completer = new TaskCompleter(partition);
    this.enqueues = new EnqueueHandler(partition, completer);
    this.queries = new TaskQueries(partition, dispatch, completer);
    this.schedules = new Scheduler(partition, queries, completer);
    this.jobs = new BulkJobs(partition, completer, this::dispatch, () -> evict.accept(this));
    scheduleTick();
  }

  @Override
  public Id collection() {
    return partition.collection;
  }

  @Override
  public ItemCollections.LeaderTerm term() {
    return term;
  }

  /** Returns whether the partition has no work to do and no status to report. */
  @Override
  public boolean isIdle() {
    return !isInUse()
        && partition.metadata().open() == 0
        && completer.dead() == 0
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
    if (conflictsWithJob(request)) {
      reply.accept(partition.busy());
    } else if (request instanceof TaskMessage.ReportResults && partition.isDeleting()) {
      partition.items.whenDecided(() -> reply.accept(new TaskMessage.ResultsAck()));
    } else if (request instanceof TaskMessage.GetJob) {
      jobs.status(reply);
    } else if (request instanceof TaskMessage.StartJob start) {
      jobs.start(start, reply);
    } else if (request instanceof TaskMessage.DeletePartition delete) {
      jobs.deletePartition(delete, reply);
    } else {
      serve(request, reply);
    }
    scheduleTick();
  }

  /** A deletion excludes other changes. A purge would take a retried task for an old one. */
  private boolean conflictsWithJob(TaskMessage request) {
    if (request instanceof TaskMessage.CancelOrRetry manage) {
      return partition.isDeleting() || (manage.retries() && partition.isRunning(BulkAction.PURGE));
    }
    return partition.isDeleting()
        && (request instanceof TaskMessage.RemoveDead
            || request instanceof TaskMessage.PutSchedule
            || request instanceof TaskMessage.UpdateSchedule
            || request instanceof TaskMessage.SetPaused
            || request instanceof TaskMessage.SetLimits
            || request instanceof TaskMessage.CreateQueue);
  }

  /** Cleans up after a deleted queue. Called periodically for each collection that has items. */
  public void cleanUp() {
    if (queue().isEmpty() && !partition.isDeleting()) {
      enqueues.removeOldSessions();
    }
  }

  private void serve(TaskMessage request, Consumer<Message> reply) {
    if (request instanceof TaskMessage.Enqueue enqueue) {
      enqueues.add(enqueue, reply);
      dispatch();
    } else if (request instanceof TaskMessage.PollRequest take) {
      dispatch.onPoll(take, reply);
      dispatch();
    } else if (request instanceof TaskMessage.ReportResults finish) {
      completer.finish(finish, reply);
      dispatch();
    } else if (request instanceof TaskMessage.CancelOrRetry manage) {
      completer.manage(manage, reply);
      dispatch();
    } else if (request instanceof TaskMessage.RemoveDead remove) {
      completer.removeDead(remove, reply);
    } else if (request instanceof TaskMessage.FindTask find) {
      Message found = new TaskMessage.FindTaskResponse(queries.find(find.id()));
      partition.items.whenDecided(() -> reply.accept(found));
    } else if (request instanceof TaskMessage.ListTasks list) {
      Message listed = new TaskMessage.TaskPage(queries.list(list));
      partition.items.whenDecided(() -> reply.accept(listed));
    } else if (request instanceof TaskMessage.PutSchedule put) {
      partition.named(put.queue());
      schedules.put(put, reply);
    } else if (request instanceof TaskMessage.UpdateSchedule manage) {
      schedules.update(manage, reply);
    } else if (request instanceof TaskMessage.FindSchedule find) {
      schedules.find(find, reply);
    } else if (request instanceof TaskMessage.ListSchedules list) {
      schedules.list(list, reply);
    } else if (request instanceof TaskMessage.SetPaused pause) {
      change(partition.metadata().named(pause.queue()).withPaused(pause.isPaused()), DONE, reply);
    } else if (request instanceof TaskMessage.SetLimits limit) {
      change(partition.metadata().named(limit.queue()).withLimits(limit.limits()), DONE, reply);

    } else if (request instanceof TaskMessage.CreateQueue create && queue().isEmpty()) {
      TaskItem.Layout layout = partition.metadata().layout().next(create.partitions());
      change(
          partition.metadata().named(create.queue()).withLayout(layout),
          new TaskMessage.CurrentLayout(layout),
          reply);
    } else if (request instanceof TaskMessage.CreateQueue
        || request instanceof TaskMessage.GetLayout) {
      Message layout = new TaskMessage.CurrentLayout(partition.metadata().layout());
      partition.items.whenDecided(() -> reply.accept(layout));
    } else if (request instanceof TaskMessage.CountTasks) {
      Message counts = counts();
      partition.items.whenDecided(() -> reply.accept(counts));
    }
  }

  private void change(TaskItem.Metadata metadata, Message response, Consumer<Message> reply) {
    partition
        .change(partition.items.draft(), metadata)
        .ifPresentOrElse(
            refusal -> reply.accept(new TaskMessage.Rejected(refusal.kind(), refusal.message())),
            () -> partition.items.whenDecided(() -> reply.accept(response)));
    dispatch();
  }

  public TaskMessage.TaskCounts counts() {
    return queries.counts();
  }

  /** Returns the name of the queue; empty if it was never used or is deleted. */
  public String queue() {
    return partition.metadata().queue();
  }

  private void dispatch() {
    if (isOver || !dispatch.hasWorkers()) {
      return;
    }
    boolean mayBegin = !partition.isSuspended();
    if (mayBegin && !dispatch.dispatch(completer::expired)) {
      // Polls stay open until then, or workers would poll again without a pause.
      dispatchAfter(RETRY_DELAY);
      return;
    }
    dispatch.replyToRemaining();
    if (mayBegin && dispatch.hasRequests()) {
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
    return dispatch.hasWorkers() || !schedules.isEmpty();
  }

  /** Ticks only while the partition has workers or schedules. */
  private void scheduleTick() {
    if (!isTickScheduled && !isOver && isInUse()) {
      isTickScheduled = true;
      Duration longest = dispatch.hasWorkers() ? TICK_INTERVAL : IDLE_TICK_INTERVAL;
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

    List<PartitionState.Attempt> lost = dispatch.tick();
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
    dispatch.end();
  }
}
