package io.kringle.tasks.protocol.worker;

import io.kringle.common.Timer;
import io.kringle.ring.World;
import io.kringle.tasks.TaskPerformer;
import io.kringle.tasks.TaskPerformer.Outcome;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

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
  private final World world;
  private final QueueWorker work;
  private final Supplier<Duration> sinceContact;
  private final BiConsumer<Outcome, Long> ended;
  private State state = State.WAITING;
  private long begunAt;
  private Timer timer = () -> {};

  private enum State {
    WAITING,
    RUNNING,
    OVER
  }

  /**
   * Creates a waiting attempt.
   *
   * @param sinceContact gives the time since the leader last responded
   * @param ended receives the outcome and the run time in microseconds, unless the attempt is
   *     revoked
   */
  Attempt(
      World world,
      QueueWorker work,
      TaskPerformer.Run run,
      Supplier<Duration> sinceContact,
      BiConsumer<Outcome, Long> ended) {
    this.world = world;
    this.work = work;
    this.run = run;
    this.sinceContact = sinceContact;
    this.ended = ended;
  }

  /** Returns the task to the queue without using up an attempt. */
  void giveBack() {
    end(new Outcome.Returned());
  }

  void begin() {
    state = State.RUNNING;
    begunAt = world.clock();
    timer = world.after(run.timeout(), this::checkTimeout);
    work.performer.perform(run, this::end);
  }

  /** Heartbeats are read only here, so that they cost the event loop nothing. */
  private void checkTimeout() {
    Duration timeout = run.timeout();
    Optional<Duration> sinceHeartbeat = work.performer.sinceHeartbeat(run);
    Duration left =
        timeout.minus(sinceHeartbeat.or(() -> work.performer.sinceStart(run)).orElse(timeout));
    Duration leftDisconnected =
        Collections.max(List.of(timeout, MAX_DISCONNECTED)).minus(sinceContact.get());
    if (left.compareTo(Duration.ZERO) <= 0) {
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
      ended.accept(outcome, micros);
    }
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
