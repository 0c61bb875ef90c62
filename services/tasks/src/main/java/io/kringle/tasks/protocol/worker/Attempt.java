package io.kringle.tasks.protocol.worker;

import io.kringle.TaskOptions;
import io.kringle.common.Timer;
import io.kringle.ring.World;
import io.kringle.tasks.TaskPerformer;
import io.kringle.tasks.TaskPerformer.Outcome;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.support.Partitions;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * One run of a task on this node. It may wait for capacity; its timeout starts with its handler.
 *
 * <p>Only the worker enforces the timeout: the leader keeps an attempt for as long as the worker
 * polls. A heartbeat therefore needs no message, and a new leader has nothing to take over.
 */
final class Attempt {

  /** Outlasts a change of leader, but ends a disconnected attempt, which hears of no revocation. */
  private static final Duration MAX_DISCONNECTED = Duration.ofSeconds(30);

  final TaskPerformer.Run run;
  private final String localId;
  private final PartitionPoller poller;
  private final QueueWorker work;
  private final World world;

  /** The latest start, by {@link World#clock}. */
  private final long startBy;

  private State state = State.WAITING;
  private long begunAt;
  private long finishedBefore;
  private Timer timer = Timer.NONE;

  private enum State {
    WAITING,
    RUNNING,
    OVER
  }

  Attempt(PartitionPoller poller, TaskMessage.Assignment task, long startBy) {
    this.poller = poller;
    this.startBy = startBy;
    work = poller.work;
    world = work.node.world();
    localId = task.id();
    long timeout = Math.min(Math.max(1, task.timeout()), TaskOptions.MAX_DURATION.toMillis());
    run =
        new TaskPerformer.Run(
            work.queue,
            Partitions.externalId(poller.partition, task.id()),
            task.token(),
            task.body(),
            task.attempt(),
            task.attempts(),
            task.at(),
            Duration.ofMillis(timeout),
            task.enqueued());
  }

  /** Returns the task to the queue without using up an attempt. */
  void giveBack() {
    end(new Outcome.Returned());
  }

  /** Returns false once the leader may have given the attempt up, as after a long pause. */
  boolean mayBegin() {
    return world.clock() - startBy <= 0;
  }

  void begin() {
    state = State.RUNNING;
    begunAt = world.clock();
    timer = world.after(run.timeout(), this::checkTimeout);
    finishedBefore = work.finished;
    work.progress.offered(world.now());
    work.performer.perform(
        run,
        outcome -> {
          if (state == State.RUNNING) {
            work.finished++;
            work.progress.finished();
          }
          end(outcome);
        });
  }

  /** Heartbeats are read only here, so that they cost the event loop nothing. */
  private void checkTimeout() {
    Duration timeout = run.timeout();
    Optional<Duration> sinceHeartbeat = work.performer.sinceHeartbeat(run);
    Duration left =
        timeout.minus(sinceHeartbeat.or(() -> work.performer.sinceStart(run)).orElse(timeout));
    Duration leftDisconnected =
        Collections.max(List.of(timeout, MAX_DISCONNECTED)).minus(poller.sinceContact());
    if (left.compareTo(Duration.ZERO) <= 0) {
      if (work.finished == finishedBefore) {
        work.progress.stalled(world.now());
      }
      abort(
          "the attempt timed out after "
              + timeout.toMillis()
              + " ms"
              + (sinceHeartbeat.isPresent() ? " without a heartbeat" : ""));
    } else if (leftDisconnected.compareTo(Duration.ZERO) <= 0) {
      abort("the attempt timed out because its node could not reach the queue's leader");
    } else {

      timer = world.after(Collections.min(List.of(left, leftDisconnected)), this::checkTimeout);
    }
  }

  /** Fails the attempt, and ignores whatever its handler does afterwards. */
  private void abort(String reason) {
    work.performer.revoked(run);
    end(new Outcome.Failed(reason));
  }

  private void end(Outcome outcome) {
    if (state != State.OVER) {
      long micros = state == State.RUNNING ? (world.clock() - begunAt) / 1_000 : 0;
      leave();
      poller.ended(outcome, resultOf(outcome, micros));
    }
  }

  private TaskMessage.AttemptResult resultOf(Outcome outcome, long micros) {
    Optional<Outcome.Failed> failure =
        outcome instanceof Outcome.Failed failed ? Optional.of(failed) : Optional.empty();
    return new TaskMessage.AttemptResult(
        localId,
        run.token(),
        failure.map(Outcome.Failed::reason),
        outcome instanceof Outcome.Done done ? done.result() : Optional.empty(),
        outcome instanceof Outcome.Returned,
        micros,
        failure.filter(Outcome.Failed::isFinal).isPresent(),
        failure
            .flatMap(Outcome.Failed::retryAfter)
            .map(delay -> delay.plusNanos(999_999).toMillis()),
        failure.filter(Outcome.Failed::isLost).isPresent());
  }

  /** Ends the attempt without an outcome, because it has lost its task. */
  void revoke() {
    if (state == State.RUNNING) {
      work.performer.revoked(run);
    }
    if (state != State.OVER) {
      leave();
    }
  }

  private void leave() {
    boolean hasBegun = state == State.RUNNING;
    state = State.OVER;
    timer.cancel();
    work.left(this, hasBegun);
  }

  boolean isOver() {
    return state == State.OVER;
  }
}
