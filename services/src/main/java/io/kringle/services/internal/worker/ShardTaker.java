package io.kringle.services.internal.worker;

import io.kringle.TaskOptions;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Result;
import io.kringle.ring.Timer;
import io.kringle.services.TaskQueues;
import io.kringle.services.internal.ServicesContext;
import io.kringle.services.internal.Shards;
import io.kringle.services.messages.TaskMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Takes tasks of one shard for this node, and tells it what came of them. One question of each kind
 * is under way at a time, but for the last one for tasks.
 *
 * <p>Invariant: each attempt that this node was handed is among {@link #held} until its outcome is
 * written down, or it is revoked. So the shard hands none out again that is here, and one that it
 * names twice begins once.
 */
final class ShardTaker {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** After a question that came to nothing. */
  private static final Duration PAUSE = Duration.ofMillis(100);

  private static final Duration TOGETHER = Duration.ofMillis(1);

  /** With more than this, a question has no room for another result; the largest fits besides. */
  private static final int ENOUGH_BYTES = 512 * 1024;

  /** A node without room says so often that it lives. */
  private static final Duration SIGN_OF_LIFE = Duration.ofSeconds(1);

  private final ServicesContext node;
  private final QueueWork work;
  private final int shard;
  private final Id shelf;
  private final long session;
  private final Map<Long, Attempt> held = new LinkedHashMap<>();
  private List<TaskMessage.Finished> finished = new ArrayList<>();

  /** Questions for tasks that are not answered yet. */
  private int taking;

  private boolean isFinishing;

  /** How many of those that are held have no outcome yet. */
  private int running;

  private boolean isDue;
  private boolean isWaiting;
  private Timer due = () -> {};
  private Timer again = () -> {};

  ShardTaker(ServicesContext node, QueueWork work, int shard, long session) {
    this.node = node;
    this.work = work;
    this.shard = shard;
    this.shelf = Shards.shelf(work.queue, shard);
    this.session = session;
  }

  /** Asks for tasks, if there is room. */
  void take() {
    if (taking == 0 && work.roomOfShard() > 0) {
      ask();
    }
  }

  /** There is no room from now on: the shard is not to answer an earlier question by tasks. */
  void stop() {
    if (taking > 0) {
      ask();
    }
  }

  /** Whether nothing is here that the shard counts on. */
  boolean isIdle() {
    return taking == 0 && held.isEmpty();
  }

  private void ask() {
    again.cancel();
    taking++;
    int room = work.roomOfShard();
    TaskMessage question =
        new TaskMessage.Take(
            work.queue, node.ring().self().id(), session, room, List.copyOf(held.keySet()));
    node.shelves().askHeld(shelf, question, TIMEOUT, this::taken);
  }

  private void taken(Result<Message> result) {
    taking--;
    if (result instanceof Result.Ok<Message> ok && ok.value() instanceof TaskMessage.Taken taken) {
      taken.revoked().forEach(this::revoke);
      taken.runs().forEach(this::arrived);
      take();
      askIn(SIGN_OF_LIFE);
    } else {
      askIn(PAUSE);
    }
  }

  /**
   * Asks after a while, if that did not happen before: a node without room says that it lives, and
   * is told what was revoked.
   */
  private void askIn(Duration pause) {
    if (taking == 0) {
      again.cancel();
      again =
          node.world()
              .after(
                  pause,
                  () -> {
                    if (taking == 0 && !(work.isStopped() && held.isEmpty())) {
                      ask();
                    }
                  });
    }
  }

  private void revoke(long token) {
    Attempt revoked = held.get(token);
    if (revoked != null && !revoked.isOver()) {
      held.remove(token);
      running--;
      revoked.revoke();
      work.hasRoom();
    }
  }

  private void arrived(TaskMessage.Handed task) {
    if (held.containsKey(task.token())) {
      return;
    }
    TaskQueues.Run run =
        new TaskQueues.Run(
            work.queue,
            Shards.outer(shard, task.id()),
            task.token(),
            task.body(),
            task.attempt(),
            task.attempts(),
            task.at(),
            Duration.ofMillis(
                Math.min(Math.max(1, task.runWithin()), TaskOptions.MAX_TIME.toMillis())));
    Attempt attempt =
        new Attempt(node.world(), work, run, (outcome, micros) -> ended(task, outcome, micros));
    held.put(task.token(), attempt);
    running++;
    work.arrived(attempt);
  }

  private void ended(TaskMessage.Handed task, TaskQueues.Outcome outcome, long micros) {
    work.ended(outcome, micros);
    finished.add(finished(task, outcome, micros));
    running--;
    finishSoon();
  }

  /**
   * While others are being run, outcomes wait a moment for theirs: told together they cost less.
   */
  private void finishSoon() {
    if (running == 0 && isWaiting) {
      due.cancel();
      isDue = false;
    }
    if (!isDue) {
      isDue = true;
      isWaiting = running > 0;
      due =
          node.world()
              .after(
                  isWaiting ? TOGETHER : Duration.ZERO,
                  () -> {
                    isDue = false;
                    isWaiting = false;
                    finish();
                  });
    }
  }

  private static TaskMessage.Finished finished(
      TaskMessage.Handed task, TaskQueues.Outcome outcome, long micros) {
    Optional<String> why =
        outcome instanceof TaskQueues.Outcome.Failed failed
            ? Optional.of(failed.why())
            : Optional.empty();
    return new TaskMessage.Finished(
        task.id(),
        task.token(),
        why,
        outcome instanceof TaskQueues.Outcome.Done done ? done.result() : Optional.empty(),
        outcome instanceof TaskQueues.Outcome.Returned,
        micros);
  }

  private void finish() {
    if (isFinishing || finished.isEmpty()) {
      return;
    }
    int count = 0;
    int bytes = 0;
    while (count < Math.min(TaskMessage.MOST_TASKS, finished.size()) && bytes <= ENOUGH_BYTES) {
      bytes += finished.get(count++).bytes();
    }
    List<TaskMessage.Finished> told = List.copyOf(finished.subList(0, count));
    finished = new ArrayList<>(finished.subList(count, finished.size()));
    isFinishing = true;
    node.shelves()
        .ask(
            shelf,
            new TaskMessage.Finish(work.queue, told),
            TIMEOUT,
            result -> noted(told, result));
    work.hasRoom();
  }

  private void noted(List<TaskMessage.Finished> told, Result<Message> result) {
    isFinishing = false;
    if (result instanceof Result.Ok<Message> ok && ok.value() instanceof TaskMessage.FinishNoted) {
      told.forEach(each -> held.remove(each.token()));
      finish();
      work.hasRoom();
    } else {
      finished.addAll(0, told);
      node.world().after(PAUSE, this::finish);
    }
  }
}
