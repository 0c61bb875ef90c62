package io.kringle.tasks.internal.worker;

import io.kringle.ring.Timer;
import io.kringle.ring.World;
import io.kringle.tasks.TaskPerformer;
import io.kringle.tasks.TaskPerformer.Outcome;
import java.util.function.BiConsumer;

/** One run of a task on this node. It may wait for capacity; its timeout starts when it runs. */
final class Attempt {
  final TaskPerformer.Run run;
  private final World world;
  private final QueueWorker work;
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
   * @param ended receives the outcome and the run time in microseconds, unless the attempt is
   *     revoked
   */
  Attempt(World world, QueueWorker work, TaskPerformer.Run run, BiConsumer<Outcome, Long> ended) {
    this.world = world;
    this.work = work;
    this.run = run;
    this.ended = ended;
  }

  /** Returns the task to the queue without using up an attempt. */
  void giveBack() {
    end(new Outcome.Returned());
  }

  void begin() {
    state = State.RUNNING;
    begunAt = world.clock();
    timer = world.after(run.timeout(), this::timeUp);
    work.performer.perform(run, this::end);
  }

  /** Fails the attempt, and ignores whatever its handler does afterwards. */
  private void timeUp() {
    work.performer.revoked(run);
    end(new Outcome.Failed("the attempt timed out after " + run.timeout().toMillis() + " ms"));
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
