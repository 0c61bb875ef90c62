package io.kringle.testing;

import io.kringle.DurationText;
import io.kringle.node.spi.Waiter;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a simulation deterministic although application handlers block, by letting only one thread
 * run at a time.
 *
 * <p>Invariant: exactly one thread runs at any time, either the test's thread, which executes the
 * events of the simulation, or the thread of {@link #running}. Only the test's thread gives turns,
 * and only at points that the seed determines. The exception is a run that has failed with a stall.
 */
final class Lockstep implements Waiter {
  /** The virtual time for which the test's thread waits for a future without a timeout. */
  private static final Duration MAX_WAIT = Duration.ofMinutes(10);

  private final Simulation simulation;
  private final Options options;

  /** Selects by name the handlers that get a thread, although the others run inline. */
  private final Predicate<String> mayBlock;

  private final Supplier<String> describeRun;
  private final Deque<HandlerThread> idle = new ArrayDeque<>();
  private final Set<SimulatedCall> suspended = new LinkedHashSet<>();
  private @Nullable SimulatedCall running;
  private boolean advancing;
  private boolean closed;

  /** Kept because a future may swallow the error, and the run cannot continue after it. */
  private volatile @Nullable AssertionError stall;

  private boolean isStallReported;

  /** The thread that gave the latest turn. */
  private volatile Thread testThread = Thread.currentThread();

  /** The settings of {@link SimulatedRingBuilder} for handlers. */
  record Options(boolean inline, Duration stallTimeout) {}

  Lockstep(
      Simulation simulation,
      Options options,
      Predicate<String> mayBlock,
      Supplier<String> describeRun) {
    this.mayBlock = mayBlock;
    this.simulation = simulation;
    this.options = options;
    this.describeRun = describeRun;
  }

  /**
   * Starts a handler, and returns when it has ended or is suspended. A handler that another handler
   * starts runs in a later event, since the other may hold a lock that it needs.
   */
  void start(HandlerOwner node, String name, boolean onLoop, Runnable code) {
    if ((options.inline() && !mayBlock.test(name)) || (onLoop && running != null)) {
      code.run();
    } else if (running != null) {
      node.after(Duration.ZERO, () -> start(node, name, false, code));
    } else if (node.isUp()) {
      checkUsable();
      resume(new SimulatedCall(node, name, onLoop, idleThread(), code));
    }
  }

  /**
   * Like {@link #start}, for the callbacks of a future. Those of a node that has ended run on the
   * calling thread, because that node has no threads any more.
   */
  void startCallback(HandlerOwner node, Runnable code) {
    if (!node.isUp() || !isUsable()) {
      code.run();
    } else if (running != null) {
      // Unlike a timer of the node, this event outlives a stop, so the future always completes.
      simulation.at(Duration.ZERO, () -> startCallback(node, code));
    } else {
      start(node, "a callback of a future", false, code);
    }
  }

  private HandlerThread idleThread() {
    HandlerThread thread = idle.poll();
    if (thread == null) {
      thread = new HandlerThread();
      thread.start();
    }
    return thread;
  }

  private void resume(SimulatedCall call) {
    checkUsable();
    giveTurn(call);
    // The handler may have crashed a node.
    unwind();
    checkUsable();
    Throwable thrown = call.failure().orElse(null);
    if (thrown instanceof Error error) {
      throw error;
    } else if (thrown != null) {
      throw thrown instanceof RuntimeException known ? known : new CompletionException(thrown);
    }
  }

  private void giveTurn(SimulatedCall call) {
    suspended.remove(call);
    running = call;
    testThread = Thread.currentThread();
    call.thread().giveTurn();
    boolean yielded = StallDetector.awaitYield(call.thread(), options.stallTimeout());
    running = null;
    if (!yielded) {
      abandon(call);
    } else if (call.isDone()) {
      idle.push(call.thread());
    } else {
      suspended.add(call);
    }
  }

  /** Records a stall, and lets the thread terminate if its handler ever returns. */
  private void abandon(SimulatedCall call) {
    Optional<Long> owner = StallDetector.lockOwner(call.thread());
    Optional<SimulatedCall> holder =
        suspended.stream()
            .filter(other -> owner.equals(Optional.of(other.thread().threadId())))
            .findAny();
    AssertionError error =
        new AssertionError(
            call
                + " has blocked the simulation for "
                + DurationText.of(options.stallTimeout())
                + holder
                    .map(other -> ", on a lock that " + other + " holds while it waits")
                    .orElse("")
                + ". A handler may wait only for a future of a node or in KringleClock.sleep; if it"
                + " is merely slow, raise SimulatedRingBuilder.stallTimeout: "
                + describeRun.get(),
            call.stack());
    holder.ifPresent(other -> error.addSuppressed(other.stack()));
    stall = stall == null ? error : stall;
    call.abort();
    call.thread().interrupt();
    call.thread().giveTurn();
  }

  /**
   * Aborts a suspended handler that holds a lock on which the test's thread is blocked. Nothing can
   * interrupt a thread that waits for a monitor, so the handler must unwind and release it. Called
   * on the handler's thread.
   */
  private boolean abortIfBlockingTest(SimulatedCall call) {
    Thread test = testThread;
    Thread.State state = test.getState();
    if ((state != Thread.State.BLOCKED && state != Thread.State.WAITING)
        || !StallDetector.lockOwner(test).equals(Optional.of(call.thread().threadId()))) {
      return false;
    }
    AssertionError error =
        new AssertionError(
            "the test or a callback is blocked on a lock that "
                + call
                + " holds while it waits. A handler must hold no lock while it waits: "
                + describeRun.get(),
            call.stack());
    error.setStackTrace(test.getStackTrace());
    stall = stall == null ? error : stall;
    call.abort();
    return true;
  }

  /** Unwinds the suspended handlers of nodes that are down; after the current turn, if any. */
  void unwind() {
    if (running == null) {
      for (SimulatedCall call : suspended.stream().filter(SimulatedCall::isDoomed).toList()) {
        call.abort();
        giveTurn(call);
      }
    }
  }

  private @Nullable SimulatedCall current() {
    return running != null && running.thread() == Thread.currentThread() ? running : null;
  }

  /** Returns whether the current thread runs an event of the simulation, or a handler on a loop. */
  boolean isOnLoop() {
    SimulatedCall call = current();
    return call == null ? advancing || running != null : call.isOnLoop();
  }

  @Override
  public void checkMayBlock() {
    SimulatedCall call = current();
    if (call == null && Thread.currentThread() instanceof HandlerThread && stall != null) {
      throw new SimulatedCall.NodeDown();
    }
    if (isOnLoop()) {
      throw new IllegalStateException(
          "cannot wait on the event loop of a simulated node, because that would freeze the node:"
              + " use thenCompose instead, or wait in a handler that does not run on the loop");
    }
  }

  @Override
  public long waitInVirtualTime(CompletableFuture<?> future, long timeoutNanos)
      throws InterruptedException {
    SimulatedCall call = current();
    if (call != null) {
      call.await(future, timeoutNanos, this::resume, () -> abortIfBlockingTest(call));
      return 0;
    }
    boolean timed = timeoutNanos <= SimulatedCall.MAX_TIMEOUT_NANOS;
    Duration limit = timed ? Duration.ofNanos(Math.max(0, timeoutNanos)) : MAX_WAIT;
    if (advance(() -> simulation.runUntil(future::isDone, limit))) {
      advance(() -> simulation.runUntil(() -> false, SimulatedCall.WAKE_UP));
    } else if (!timed) {
      throw new AssertionError(
          "the future did not complete within "
              + DurationText.of(MAX_WAIT)
              + " of virtual time. The futures of a crashed node never complete; to wait longer,"
              + " use await(Duration): "
              + describeRun.get());
    }
    return 0;
  }

  /** Runs events of the simulation on the test's thread, and returns the result of {@code run}. */
  // Justification for the broad catch: the exception is rethrown with the seed.
  @SuppressWarnings("IllegalCatch")
  boolean advance(BooleanSupplier run) {
    if (advancing || running != null) {
      throw new IllegalStateException(
          "only the test can advance time, not a handler or callback: use await() or"
              + " KringleClock.sleep in a handler");
    }
    checkUsable();
    advancing = true;
    try {
      boolean result = run.getAsBoolean();
      checkUsable();
      return result;
    } catch (RuntimeException | Error thrown) {
      checkUsable();
      throw new AssertionError(
          "a node or its service threw " + thrown + ": " + describeRun.get(), thrown);
    } finally {
      advancing = false;
    }
  }

  private void checkUsable() {
    if (stall != null) {
      isStallReported = true;
      throw stall;
    }
    if (closed) {
      throw new IllegalStateException("the ring is closed: " + describeRun.get());
    }
  }

  /** Returns whether the simulation can continue: it is not closed, and no handler has stalled. */
  boolean isUsable() {
    return stall == null && !closed;
  }

  /** Unwinds all suspended handlers, and waits until all threads have terminated. */
  void close() {

    closed = true;
    suspended.forEach(SimulatedCall::abort);
    unwind();
    List<HandlerThread> threads = List.copyOf(idle);
    idle.clear();
    threads.forEach(HandlerThread::giveTurn);
    try {
      for (HandlerThread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
    }
    if (stall != null && !isStallReported) {
      isStallReported = true;
      throw stall;
    }
  }
}
