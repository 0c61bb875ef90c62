package io.kringle.testing;

import io.kringle.node.HandlerFailureLog;
import io.kringle.node.InlineHandlers;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.spi.Completer;
import io.kringle.node.spi.Demand;
import io.kringle.node.spi.Handlers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Simulates the threads on which one node runs the application's handlers. They limit concurrency,
 * keep order and stop like those of a real node. An exception that escapes from a handler
 * propagates to the test.
 */
final class SimulatedHandlers implements Handlers {
  /** The grace period for interrupted handlers, as on a real node. */
  private static final Duration AFTER_INTERRUPT = Duration.ofSeconds(1);

  private final HandlerOwner node;
  private final NodeConfig config;
  private final Lockstep lockstep;
  private final HandlerFailureLog failures;
  private final boolean logsFailures;
  private final Handlers onLoop;

  /** The threads of the calls that have started and not ended, in the order of their start. */
  private final Set<Thread> busy = new LinkedHashSet<>();

  /** The number of calls that have left their queues and not ended. */
  private int active;

  private final CompletableFuture<Void> quiet = new CompletableFuture<>();
  private boolean stopping;
  private volatile boolean interrupted;

  SimulatedHandlers(HandlerOwner node, NodeConfig config, Lockstep lockstep, boolean logsFailures) {
    this.logsFailures = logsFailures;
    this.node = node;
    this.config = config;
    this.lockstep = lockstep;
    failures = new HandlerFailureLog(() -> node.now());
    onLoop = new InlineHandlers((name, call) -> lockstep.start(node, name, true, call), failures);
  }

  /** Returns the executor of clock tasks, which continue while the node stops. */
  Executor clockTasks() {
    return new HandlerQueue("a task scheduled on KringleClock", 1, () -> true);
  }

  /** Returns the threads of callbacks, for which a stopping node does not wait. */
  Completer callbacks() {
    return new Completer() {
      @Override
      public void complete(Runnable completion, Demand demand) {
        lockstep.startCallback(node, completion);
      }

      @Override
      public boolean isOnLoop() {
        return lockstep.isOnLoop();
      }
    };
  }

  @Override
  public void run(String name, Runnable call) {
    start(name, call, () -> {});
  }

  @Override
  public Executor inOrder(String handler) {
    return new HandlerQueue(handler, 1, () -> !stopping);
  }

  @Override
  public Executor concurrent(String handler, int limit) {
    return new HandlerQueue(handler, limit, () -> !interrupted);
  }

  @Override
  public int defaultConcurrency() {
    return config.handlers().threads();
  }

  @Override
  public void failed(String handler, String call, Throwable thrown) {
    if (logsFailures && isAlive()) {
      failures.report(handler, call, thrown);
    }
  }

  @Override
  public Handlers onLoop() {
    return onLoop;
  }

  // Justification for the broad catch: a stopping node causes the exception, so it is no bug.
  @SuppressWarnings("IllegalCatch")
  private void start(String name, Runnable call, Runnable done) {
    active++;
    lockstep.start(
        node,
        name,
        false,
        () -> {
          busy.add(Thread.currentThread());
          try {
            call.run();
          } catch (RuntimeException thrown) {
            if (!interrupted) {
              throw thrown;
            }
            failures.report(name, "", thrown);
          } finally {
            busy.remove(Thread.currentThread());
            ended(done);
          }
        });
  }

  boolean isInHandler() {
    return busy.contains(Thread.currentThread());
  }

  private void ended(Runnable done) {
    if (isAlive()) {
      done.run();
      if (--active == 0 && stopping) {
        node.after(Duration.ZERO, () -> quiet.complete(null));
      }
    }
  }

  /** Implements {@link io.kringle.node.Platform#quiesce}. */
  CompletionStage<Void> quiesce(CompletionStage<Void> work) {
    stopping = true;
    if (active == 0) {
      quiet.complete(null);
    }
    CompletableFuture<Void> over = new CompletableFuture<>();
    // Unwinding the handlers of a crashed node may complete the work.
    var _ = quiet.runAfterBoth(work, () -> completeIfUp(over));
    node.after(config.stopTimeout().dividedBy(2), () -> interrupt(over));
    return over;
  }

  private void interrupt(CompletableFuture<Void> over) {
    if (over.isDone()) {
      return;
    }
    interrupted = true;
    List.copyOf(busy).forEach(Thread::interrupt);
    var _ = quiet.thenRun(() -> completeIfUp(over));
    node.after(AFTER_INTERRUPT, () -> completeIfUp(over));
  }

  @Override
  public boolean isInterrupted() {
    return interrupted;
  }

  private void completeIfUp(CompletableFuture<Void> over) {
    if (isAlive()) {
      over.complete(null);
    }
  }

  /** A queue of calls, of which at most {@code width} run at a time. */
  private final class HandlerQueue implements Executor {
    private final String handler;
    private final int width;
    private final BooleanSupplier isOpen;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int running;

    HandlerQueue(String handler, int width, BooleanSupplier isOpen) {
      this.handler = handler;
      this.width = width;
      this.isOpen = isOpen;
    }

    @Override
    public void execute(Runnable call) {
      waiting.add(call);
      startNext();
    }

    private void startNext() {
      if (running < width && !waiting.isEmpty() && isOpen.getAsBoolean()) {
        running++;
        start(handler, waiting.remove(), this::callEnded);
      }
    }

    private void callEnded() {
      running--;
      startNext();
    }
  }

  /** Returns false while handlers are unwound after a crash, or because the ring is closed. */
  private boolean isAlive() {
    return node.isUp() && lockstep.isUsable();
  }
}
