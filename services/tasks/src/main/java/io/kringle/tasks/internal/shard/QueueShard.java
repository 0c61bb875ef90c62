package io.kringle.tasks.internal.shard;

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
 * A part of a queue, as its leader has it for one term. All that is remembered beside the items is
 * made of them anew by the next leader.
 */
public final class QueueShard implements LedCollections.Led {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private static final Duration LOOK_WITHOUT_WORKERS = Duration.ofSeconds(1);

  /** After which an item collection that could not be changed is tried again. */
  private static final Duration SOON = Duration.ofMillis(20);

  private static final Message DONE = new TaskMessage.Managed(true);

  private final Shard shard;
  private final EnqueueHandler intake;

  private final TaskDispatcher dispatch;
  private final TaskCompleter endings;
  private final Scheduler schedules;
  private final TaskQueries reports;
  private final Jobs jobs;
  private final ItemCollections.LeaderTerm term;
  private boolean isLooking;
  private boolean isOver;

  /** Hands out again before the next look; and when, by the time of the node. */
  private Timer alarm = () -> {};

  private long alarmAt = Long.MAX_VALUE;

  /**
   * The shard as its items say.
   *
   * @param evict discards this instance when its partition has been deleted
   */
  public QueueShard(
      CollectionContext node,
      Id collection,
      ItemCollections.LeaderTerm term,
      ShardClocks clocks,
      Consumer<QueueShard> evict) {
    this.term = term;
    this.shard = new Shard(node, collection, clocks);
    this.dispatch = new TaskDispatcher(shard);
    this.endings = new TaskCompleter(shard);
    this.intake = new EnqueueHandler(shard, endings);
    this.reports = new TaskQueries(shard, dispatch, endings);
    this.schedules = new Scheduler(shard, reports, endings);
    this.jobs = new Jobs(shard, endings, this::dispatch, () -> evict.accept(this));
    lookLater();
  }

  @Override
  public Id collection() {
    return shard.collection;
  }

  @Override
  public ItemCollections.LeaderTerm term() {
    return term;
  }

  /** Whether there is nothing to be done here, nor to be told of when nodes ask how they are. */
  @Override
  public boolean isIdle() {
    return !isInUse()
        && shard.tally().open() == 0
        && endings.dead() == 0
        && shard.job().isDone()
        && shard.items.isSettled();
  }

  /** Any open task counts: its delay, back-off, expiry and age all go by the arc's clock. */
  @Override
  public boolean hasDeadline() {
    TaskItem.Tally tally = shard.tally();
    return tally.open() > 0
        || schedules.hasPeriod()
        || tally.limits().filter(rate -> shard.now() - tally.time() < rate.per()).isPresent();
  }

  /** Answers a question, now or later. */
  public void asked(TaskMessage question, Consumer<Message> answer) {
    if (conflictsWithJob(question)) {
      answer.accept(shard.busy());
    } else if (question instanceof TaskMessage.Finish && shard.isDeleting()) {
      shard.items.whenDecided(() -> answer.accept(new TaskMessage.FinishNoted()));
    } else if (question instanceof TaskMessage.GetJob) {
      jobs.status(answer);
    } else if (question instanceof TaskMessage.StartJob start) {
      jobs.start(start, answer);
    } else if (question instanceof TaskMessage.DeletePartition delete) {
      jobs.deletePartition(delete, answer);
    } else {
      serve(question, answer);
    }
    lookLater();
  }

  /** A deletion excludes other changes. A purge would take a retried task for an old one. */
  private boolean conflictsWithJob(TaskMessage request) {
    if (request instanceof TaskMessage.Manage manage) {
      return shard.isDeleting() || (manage.retries() && shard.isRunning(BulkAction.PURGE));
    }
    return shard.isDeleting()
        && (request instanceof TaskMessage.RemoveDead
            || request instanceof TaskMessage.PutSchedule
            || request instanceof TaskMessage.ManageSchedule
            || request instanceof TaskMessage.Pause
            || request instanceof TaskMessage.Limit
            || request instanceof TaskMessage.CreateQueue);
  }

  /** Cleans up after a deleted queue. Called now and then for each collection that has items. */
  public void found() {
    if (queue().isEmpty() && !shard.isDeleting()) {
      intake.removeOldSessions();
    }
  }

  private void serve(TaskMessage question, Consumer<Message> answer) {
    if (question instanceof TaskMessage.Enqueue enqueue) {
      intake.add(enqueue, answer);
      dispatch();
    } else if (question instanceof TaskMessage.Take take) {
      dispatch.asked(take, answer);
      dispatch();
    } else if (question instanceof TaskMessage.Finish finish) {
      endings.finish(finish, answer);
      dispatch();
    } else if (question instanceof TaskMessage.Manage manage) {
      endings.manage(manage, answer);
      dispatch();
    } else if (question instanceof TaskMessage.RemoveDead remove) {
      endings.removeDead(remove, answer);
    } else if (question instanceof TaskMessage.Find find) {
      Message found = new TaskMessage.Found(reports.find(find.id()));
      shard.items.whenDecided(() -> answer.accept(found));
    } else if (question instanceof TaskMessage.ListTasks list) {
      Message listed = new TaskMessage.Listed(reports.list(list));
      shard.items.whenDecided(() -> answer.accept(listed));
    } else if (question instanceof TaskMessage.PutSchedule put) {
      shard.named(put.queue());
      schedules.put(put, answer);
    } else if (question instanceof TaskMessage.ManageSchedule manage) {
      schedules.manage(manage, answer);
    } else if (question instanceof TaskMessage.FindSchedule find) {
      schedules.find(find, answer);
    } else if (question instanceof TaskMessage.ListSchedules list) {
      schedules.list(list, answer);
    } else if (question instanceof TaskMessage.Pause pause) {
      change(shard.tally().named(pause.queue()).pausing(pause.isPaused()), DONE, answer);
    } else if (question instanceof TaskMessage.Limit limit) {
      change(shard.tally().named(limit.queue()).limited(limit.limits()), DONE, answer);

    } else if (question instanceof TaskMessage.CreateQueue create && queue().isEmpty()) {
      TaskItem.Layout layout = shard.tally().layout().next(create.partitions());
      change(
          shard.tally().named(create.queue()).withLayout(layout),
          new TaskMessage.CurrentLayout(layout),
          answer);
    } else if (question instanceof TaskMessage.CreateQueue
        || question instanceof TaskMessage.GetLayout) {
      Message layout = new TaskMessage.CurrentLayout(shard.tally().layout());
      shard.items.whenDecided(() -> answer.accept(layout));
    } else if (question instanceof TaskMessage.CountTasks) {
      Message survey = survey();
      shard.items.whenDecided(() -> answer.accept(survey));
    }
  }

  private void change(TaskItem.Tally tally, Message response, Consumer<Message> answer) {
    shard
        .change(shard.items.draft(), tally)
        .ifPresentOrElse(
            refusal -> answer.accept(new TaskMessage.NotNow(refusal.kind(), refusal.message())),
            () -> shard.items.whenDecided(() -> answer.accept(response)));
    dispatch();
  }

  /** What waits here, and is run. */
  public TaskMessage.TaskCounts survey() {
    return reports.survey();
  }

  /** The queue that this is a part of; empty if it was never used, or is deleted. */
  public String queue() {
    return shard.tally().queue();
  }

  private void dispatch() {
    if (isOver || !dispatch.hasWorkers()) {
      return;
    }
    boolean mayBegin = !shard.isSuspended();
    if (mayBegin && !dispatch.dispatch(endings::expired)) {
      // Requests stay unanswered until then, or workers would ask again without a pause.
      handOutIn(SOON);
      return;
    }
    dispatch.answerRemaining();
    if (mayBegin && dispatch.hasRequests()) {
      Limiter limiter = new Limiter(shard);
      (limiter.available() > 0 ? shard.lines.untilDue() : limiter.untilRefill())
          .filter(millis -> millis >= 0 && millis < POLL_INTERVAL.toMillis())
          .ifPresent(millis -> handOutIn(Duration.ofMillis(Math.max(1, millis))));
    }
  }

  /** There is one alarm, the earliest: whatever it hands out, it sets the next. */
  private void handOutIn(Duration delay) {
    long at = shard.node.world().now() + delay.toNanos();
    if (at < alarmAt) {
      alarm.cancel();
      alarmAt = at;
      alarm = shard.node.world().after(delay, this::ring);
    }
  }

  private void ring() {
    alarmAt = Long.MAX_VALUE;
    dispatch();
  }

  private boolean isInUse() {
    return dispatch.hasWorkers() || !schedules.isEmpty();
  }

  /** There is something to look after while nodes work here, or it may be time for a task. */
  private void lookLater() {
    if (!isLooking && !isOver && isInUse()) {
      isLooking = true;
      Duration longest = dispatch.hasWorkers() ? POLL_INTERVAL : LOOK_WITHOUT_WORKERS;
      // What is due already could not be decided: that is tried again soon, and not at once.
      long untilDue =
          schedules.untilDue().map(due -> due > 0 ? due : SOON.toMillis()).orElse(Long.MAX_VALUE);
      shard
          .node
          .world()
          .after(Duration.ofMillis(Math.min(longest.toMillis(), untilDue)), this::look);
    }
  }

  private void look() {
    isLooking = false;
    if (isOver) {
      return;
    }
    if (!shard.isDeleting()) {
      shard.keepTime();
      schedules.look();
    }

    List<Shard.Attempt> lost = dispatch.look();
    if (!lost.isEmpty()) {
      endings.lost(lost);
    }
    dispatch();
    lookLater();
  }

  @Override
  public void end() {
    isOver = true;
    jobs.end();
    dispatch.end();
  }
}
