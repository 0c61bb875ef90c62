package io.kringle.services.internal.shard;

import io.kringle.replication.Shelves;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Timer;
import io.kringle.services.internal.LedShelves;
import io.kringle.services.internal.ServicesContext;
import io.kringle.services.messages.TaskItem;
import io.kringle.services.messages.TaskMessage;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * A part of a queue, as its leader has it for one term. All that is remembered beside the items is
 * made of them anew by the next leader.
 */
public final class QueueShard implements LedShelves.Led {
  private static final Duration LOOK_EVERY = Duration.ofMillis(100);

  private static final Duration LOOK_WITHOUT_WORKERS = Duration.ofSeconds(1);

  /** After which a shelf that could not be changed is tried again. */
  private static final Duration SOON = Duration.ofMillis(20);

  private final Shard shard;
  private final Intake intake;
  private final Allowance allowance;
  private final Permits permits;
  private final HandOut handOut;
  private final Endings endings;
  private final Schedules schedules;
  private final Reports reports;
  private final Shelves.Term term;
  private boolean isLooking;
  private boolean isOver;

  /** Hands out again before the next look; and when, by the time of the node. */
  private Timer alarm = () -> {};

  private long alarmAt = Long.MAX_VALUE;

  /** The shard as its items say. */
  public QueueShard(ServicesContext node, Id shelf, Shelves.Term term, ShardClocks clocks) {
    this.term = term;
    this.shard = new Shard(node, shelf, clocks);
    this.allowance = new Allowance(shard, this::handOut);
    this.permits = new Permits(shard);
    this.handOut = new HandOut(shard, allowance);
    this.endings = new Endings(shard, allowance);
    this.intake = new Intake(shard, endings);
    this.reports = new Reports(shard, allowance, handOut, endings);
    this.schedules = new Schedules(shard, reports, endings);
    lookLater();
  }

  @Override
  public Id shelf() {
    return shard.shelf;
  }

  @Override
  public Shelves.Term term() {
    return term;
  }

  /** Whether there is nothing to be done here, nor to be told of when nodes ask how they are. */
  @Override
  public boolean isIdle() {
    return !isInUse()
        && shard.tally().open() == 0
        && endings.dead() == 0
        && permits.isIdle()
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
    if (question instanceof TaskMessage.Enqueue enqueue) {
      shard.named(enqueue.queue());
      intake.add(enqueue, answer);
      handOut();
    } else if (question instanceof TaskMessage.Take take) {
      handOut.asked(take, answer);
      handOut();
    } else if (question instanceof TaskMessage.Finish finish) {
      endings.finish(finish, answer);
      handOut();
    } else if (question instanceof TaskMessage.Manage manage) {
      endings.manage(manage, answer);
      handOut();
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
    } else if (question instanceof TaskMessage.FindSchedules find) {
      schedules.find(find, answer);
    } else if (question instanceof TaskMessage.Pause pause) {
      change(shard.tally().named(pause.queue()).pausing(pause.isPaused()), answer);
    } else if (question instanceof TaskMessage.Limit limit) {
      change(shard.tally().named(limit.queue()).limited(limit.limits()), answer);
      permits.give();
    } else if (question instanceof TaskMessage.AskPermits ask) {
      permits.asked(ask, answer);
    } else if (question instanceof TaskMessage.CountTasks) {
      Message survey = survey();
      shard.items.whenDecided(() -> answer.accept(survey));
    }
    lookLater();
  }

  private void change(TaskItem.Tally tally, Consumer<Message> answer) {
    shard
        .change(shard.items.draft(), tally)
        .ifPresentOrElse(
            refusal -> answer.accept(new TaskMessage.NotNow(refusal.kind(), refusal.message())),
            () -> shard.items.whenDecided(() -> answer.accept(new TaskMessage.Managed(true))));
    handOut();
  }

  /** What waits here, and is run. */
  public TaskMessage.TaskCounts survey() {
    return reports.survey();
  }

  /** The queue that this is a part of; empty if there was never anything in it. */
  public String queue() {
    return shard.tally().queue();
  }

  private void handOut() {
    boolean mayBegin = !isOver && !shard.tally().isPaused() && handOut.hasWorkers();
    if (!isOver && !mayBegin) {
      allowance.release();
    }
    if (mayBegin && !handOut.handOut(endings::expired)) {
      handOutIn(SOON);
    } else if (mayBegin && handOut.hasRoom()) {
      shard
          .lines
          .untilDue()
          .filter(millis -> millis >= 0 && millis < LOOK_EVERY.toMillis())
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
    handOut();
  }

  private boolean isInUse() {
    return handOut.hasWorkers() || !schedules.isEmpty() || allowance.isInUse();
  }

  /** There is something to look after while nodes work here, or it may be time for a task. */
  private void lookLater() {
    if (!isLooking && !isOver && isInUse()) {
      isLooking = true;
      Duration longest = handOut.hasWorkers() ? LOOK_EVERY : LOOK_WITHOUT_WORKERS;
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
    shard.keepTime();
    schedules.look();
    allowance.look();
    List<Shard.Attempt> lost = handOut.look();
    if (!lost.isEmpty()) {
      endings.lost(lost);
    }
    handOut();
    lookLater();
  }

  @Override
  public void end() {
    isOver = true;
    handOut.end();
  }
}
