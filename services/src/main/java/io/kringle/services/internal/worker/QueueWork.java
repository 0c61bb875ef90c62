package io.kringle.services.internal.worker;

import io.kringle.services.TaskQueues;
import io.kringle.services.internal.Pace;
import io.kringle.services.internal.ServicesContext;
import io.kringle.services.internal.Shards;
import io.kringle.services.messages.TaskMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * This node's work on one queue: so many tasks at a time. Which shard has some is not known, so
 * each may hand out one at least while there is any room. Those that came too many wait a moment,
 * and go back if there is no room for them by then: another node may have some. Quick tasks make
 * room as fast as they come, so of these each shard may fill all that is free.
 *
 * <p>Invariant: at most {@link #atOnce} are being run, and {@value Shards#COUNT} times as many wait
 * at the most, as each shard may still answer by the room that there was when it was asked.
 */
public final class QueueWork implements TaskQueues.Work {
  private static final Duration PATIENCE = Duration.ofMillis(100);

  final String queue;
  final TaskQueues.Performer performer;
  private final int atOnce;
  private final List<ShardTaker> takers = new ArrayList<>();
  private final Deque<Attempt> waiting = new ArrayDeque<>();
  private final Pace pace = new Pace();
  private final AttemptCounts counts;
  private int running;
  private boolean isStopped;

  /** Whether other work has what a task needs of this node; no more tasks are asked for then. */
  private boolean isReserving;

  /**
   * Begins to take tasks.
   *
   * @param session as of {@link TaskMessage.Take}
   */
  public QueueWork(
      ServicesContext node,
      String queue,
      int atOnce,
      TaskQueues.Performer performer,
      long session,
      AttemptCounts counts) {
    this.counts = counts;
    this.queue = queue;
    this.atOnce = atOnce;
    this.performer = performer;
    for (int shard = 0; shard < Shards.COUNT; shard++) {
      takers.add(new ShardTaker(node, this, shard, session));
    }
    hasRoom();
  }

  /** How many more tasks one shard may hand to this node. */
  int roomOfShard() {
    int free = atOnce - running - waiting.size();
    long ahead = (long) free * Math.min(Shards.COUNT, pace.together());
    int share = (int) Math.min(TaskMessage.MOST_TASKS, Math.max(1, ahead / Shards.COUNT));
    return isStopped || isReserving || free <= 0 ? 0 : share;
  }

  /** There may be room that there was not. */
  void hasRoom() {
    takers.forEach(ShardTaker::take);
  }

  /** A shard has handed out a task. */
  void arrived(Attempt attempt) {
    waiting.add(attempt);
    beginSome();
    if (!waiting.isEmpty()) {
      attempt.waitFor(isStopped ? Duration.ZERO : PATIENCE);
    }
  }

  /** An attempt has come to this, in so many microseconds. */
  void ended(TaskQueues.Outcome outcome, long micros) {
    counts.add(outcome);
    // Tasks go back if those before them were not as quick as was thought.
    pace.took(outcome instanceof TaskQueues.Outcome.Returned ? PATIENCE.toNanos() / 1_000 : micros);
  }

  /** An attempt is over, or will not be made. */
  void left(Attempt attempt, boolean hadBegun) {
    if (hadBegun) {
      running--;
    } else {
      waiting.remove(attempt);
    }
    beginSome();
  }

  private void beginSome() {
    while (!isStopped && running < atOnce && !waiting.isEmpty() && reserve()) {
      running++;
      waiting.remove().begin();
    }
  }

  private boolean reserve() {
    isReserving = isReserving || !performer.reserve(this::reserved);
    return !isReserving;
  }

  private void reserved() {
    isReserving = false;
    beginSome();
    hasRoom();
  }

  @Override
  public int running() {
    return running;
  }

  @Override
  public void stop() {
    if (!isStopped) {
      isStopped = true;
      List.copyOf(waiting).forEach(Attempt::giveBack);
      takers.forEach(ShardTaker::stop);
    }
  }

  boolean isStopped() {
    return isStopped;
  }

  /** Whether it was stopped, and the queue knows what came of all tasks that it has handed out. */
  public boolean isOver() {
    return isStopped && takers.stream().allMatch(ShardTaker::isIdle);
  }
}
