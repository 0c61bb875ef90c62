package io.kringle.testing;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A reusable thread that runs an application's blocking handlers in a simulation, as coroutines. It
 * runs only between {@link #giveTurn} and the end or the next suspension of its handler, while the
 * simulation waits for it.
 *
 * <p>The two semaphores order all memory accesses of the thread and the simulation.
 */
final class HandlerThread extends Thread {
  private static final long DEADLOCK_CHECK_MILLIS = 500;

  private final Semaphore turn = new Semaphore(0);
  private final Semaphore yielded = new Semaphore(0);

  /** Null while idle, so that an idle thread does not keep its ring from being collected. */
  private @Nullable Runnable handler;

  /** Schedules the resumption of the handler; null unless the handler is suspended. */
  private @Nullable Runnable wakeUp;

  private boolean interruptPending;

  /** Whether the handler went on without a turn, to end a deadlock. Used by this thread only. */
  private boolean owesTurn;

  HandlerThread() {
    super("kringle-simulated-handler");
    setDaemon(true);
  }

  /** Sets the code that the next turn starts. The code must not throw. */
  void assign(Runnable code) {
    handler = code;
  }

  /** Lets the thread run. An idle thread without a handler terminates. */
  void giveTurn() {
    turn.release();
  }

  /** Returns whether the thread was given a turn, but the operating system has not run it yet. */
  boolean isWakingUp() {
    return turn.availablePermits() > 0;
  }

  /** Waits for the end of the turn, and returns whether it came in time. */
  boolean awaitYield(long nanos) throws InterruptedException {
    return yielded.tryAcquire(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void run() {
    turn.acquireUninterruptibly();
    while (handler != null) {
      handler.run();
      handler = null;
      // An interrupt that was meant for one handler must not reach the next.
      Thread.interrupted();
      endTurn();
      turn.acquireUninterruptibly();
    }
  }

  /**
   * Ends the turn, and returns at the start of the next. Called on this thread.
   *
   * @param isDeadlocked is polled meanwhile. If it is true, no turn will come, and the method
   *     returns without one
   */
  void suspendHandler(Runnable onInterrupt, BooleanSupplier isDeadlocked) {
    wakeUp = onInterrupt;
    endTurn();
    while (!owesTurn && !awaitTurn()) {
      owesTurn = isDeadlocked.getAsBoolean();
    }
    wakeUp = null;
    if (interruptPending) {
      interruptPending = false;
      super.interrupt();
    }
  }

  private boolean awaitTurn() {
    try {
      return turn.tryAcquire(DEADLOCK_CHECK_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupt) {
      interruptPending = true;
      return false;
    }
  }

  private void endTurn() {
    if (owesTurn) {
      owesTurn = false;
      turn.acquireUninterruptibly();
    }
    yielded.release();
  }

  /** Turns the interrupt of a suspended handler into an event of the simulation. */
  @Override
  public void interrupt() {
    Runnable suspended = wakeUp;
    // A semaphore restores the interrupt status of its own thread through this method.
    if (suspended == null || currentThread() == this) {
      super.interrupt();
    } else {
      interruptPending = true;
      suspended.run();
    }
  }
}
