package io.kringle.testing;

import io.kringle.common.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One call of an application's callback in a simulated ring; the call is suspended while it awaits
 * a future or sleeps.
 */
final class SimulatedCall {
  /**
   * The virtual time that it takes to wake a thread. Some operations take no virtual time, so
   * without this delay a loop that polls them would keep the clock from advancing.
   */
  static final Duration WAKE_UP = Duration.ofNanos(50_000);

  /** Longer timeouts never expire, which keeps virtual time from overflowing. */
  static final long MAX_TIMEOUT_NANOS = Duration.ofDays(36_500).toNanos();

  private final HandlerOwner node;
  private final String name;
  private final boolean onLoop;
  private final HandlerThread thread;

  /** Counts resumptions, so that only the first of several wake-ups ends a suspension. */
  private long resumptions;

  private boolean done;
  private volatile boolean aborted;
  private @Nullable Throwable thrown;

  /** Unwinds the stack of a handler whose node is down. */
  static final class NodeDown extends Error {
    private static final long serialVersionUID = 1L;

    NodeDown() {
      super("the simulated node of this handler is down; do not catch this error");
    }
  }

  /** Prepares an idle thread to run the code in its next turn. */
  // Justification for catching everything: the simulation rethrows it on the test's thread.
  @SuppressWarnings("IllegalCatch")
  SimulatedCall(
      HandlerOwner node, String name, boolean onLoop, HandlerThread thread, Runnable code) {
    this.node = node;
    this.name = name;
    this.onLoop = onLoop;
    this.thread = thread;
    thread.assign(() -> {
      try {
        code.run();
      } catch (Throwable failure) {
        thrown = failure;
      }
      done = true;
    });
  }

  /**
   * Suspends the handler until the future completes or the timeout expires. Called by the handler.
   * It continues in an event of its own node, so not while that node is paused.
   *
   * @param resume gives this call its next turn
   * @param isDeadlocked see {@link HandlerThread#suspendHandler}
   */
  void await(
      CompletableFuture<?> future,
      long timeoutNanos,
      Consumer<SimulatedCall> resume,
      BooleanSupplier isDeadlocked)
      throws InterruptedException {
    checkMayContinue();
    long suspension = resumptions;
    Runnable resumeOnce =
        () -> {
          if (resumptions == suspension) {
            resumptions++;
            resume.accept(this);
          }
        };
    Runnable wakeUp = () -> node.after(WAKE_UP, resumeOnce);
    Duration delay = Duration.ofNanos(Math.max(timeoutNanos, WAKE_UP.toNanos()));
    Timer timeout = timeoutNanos > MAX_TIMEOUT_NANOS ? () -> {} : node.after(delay, resumeOnce);
    var _ = future.whenComplete((value, failure) -> wakeUp.run());
    thread.suspendHandler(wakeUp, isDeadlocked);
    timeout.cancel();
    checkMayContinue();
  }

  private void checkMayContinue() throws InterruptedException {
    if (isDoomed()) {
      throw new NodeDown();
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /** Dooms the call although its node is up. */
  void abort() {
    aborted = true;
  }

  /** Returns whether the call must be unwound, instead of waiting or continuing. */
  boolean isDoomed() {
    return aborted || !node.isUp();
  }

  boolean isDone() {
    return done;
  }

  boolean isOnLoop() {
    return onLoop;
  }

  HandlerThread thread() {
    return thread;
  }

  /** Returns what the handler threw, unless it was being unwound. */
  Optional<Throwable> failure() {
    return Optional.ofNullable(thrown)
        .filter(failure -> !aborted && !(failure instanceof NodeDown));
  }

  /** Returns an exception that shows where the handler is now. */
  Throwable stack() {
    Throwable stack = new Throwable("stack of " + this);
    stack.setStackTrace(thread.getStackTrace());
    return stack;
  }

  @Override
  public String toString() {
    return name + " on " + node.name();
  }
}
