package io.kringle.node.process;

import io.kringle.DurationText;
import io.kringle.common.io.Logs;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.observe.CallerContext;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;

/**
 * Runs the application's callbacks, such as service and task handlers, on a thread pool. Each
 * registration has a {@link HandlerQueue}, which limits its concurrency, and {@link WorkerPool}
 * provides a thread for every call that a lane admits.
 */
final class HandlerPool implements Handlers {
  private static final Logger LOG = Logs.get(HandlerPool.class);

  /** The maximum number of consecutive calls of one handler. */
  private static final int TURN = 64;

  /** The time that interrupted handlers get to finish. */
  private static final Duration AFTER_INTERRUPT = Duration.ofSeconds(1);

  private final int defaultConcurrency;
  private final WorkerPool workers;
  private final Handlers onLoop;
  private final CompletableFuture<Void> quiet = new CompletableFuture<>();
  private volatile boolean stopping;
  private volatile boolean interrupted;

  /**
   * Creates a pool.
   *
   * @param defaultConcurrency the limit of a handler that states none; positive
   * @param threads provides a thread for each worker
   * @param alarm schedules checks of waiting calls
   * @param onLoop the handlers on the event loop, whose failure log the pool shares
   */
  HandlerPool(int defaultConcurrency, Executor threads, WorkerPool.Delayer alarm, Handlers onLoop) {
    this.defaultConcurrency = defaultConcurrency;
    this.workers = new WorkerPool(threads, alarm, System::nanoTime, this::allLeft);
    this.onLoop = onLoop;
  }

  @Override
  public void run(String handler, Runnable call) {
    workers.addWithWorker(() -> guarded(handler, call));
  }

  @Override
  public Executor inOrder(String handler) {
    return new HandlerQueue(handler, 1, true);
  }

  @Override
  public Executor concurrent(String handler, int limit) {
    return new HandlerQueue(handler, limit, false);
  }

  @Override
  public int defaultConcurrency() {
    return defaultConcurrency;
  }

  @Override
  public void failed(String handler, String call, Throwable thrown) {
    onLoop.failed(handler, call, thrown);
  }

  @Override
  public Handlers onLoop() {
    return onLoop;
  }

  private void allLeft() {
    if (stopping) {
      quiet.complete(null);
    }
  }

  // Justification for catching everything: a failure of the application's code, even an
  // Error, must not stop other handlers.
  @SuppressWarnings("IllegalCatch")
  private void guarded(String handler, Runnable call) {
    try {
      try {
        call.run();
      } finally {
        CallerContext.clear();
      }
    } catch (Throwable failure) {
      failed(handler, failure);
    }
    // An interrupt that was meant for one call must not reach the next.
    Thread.interrupted();
  }

  /**
   * Stops starting the calls of {@link #inOrder}, and waits for all others. After the timeout it
   * starts only those of {@link #run}, interrupts the running ones, and waits one more second. The
   * stage always completes.
   */
  CompletionStage<Void> quiesce(Duration timeout) {
    stopping = true;
    if (workers.isIdle()) {
      quiet.complete(null);
    }
    StopTimers.poll(quiet, this::ignoreExiting);
    return quiet
        .copy()
        .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
        .handle((calm, late) -> late == null)
        .thenCompose(calm -> {
          if (calm) {
            return quiet;
          }
          LOG.warn(
              "interrupting {} application handlers that are still running after {}",
              workers.count(),
              DurationText.of(timeout));
          interrupt();
          return quiet.completeOnTimeout(null, AFTER_INTERRUPT.toNanos(), TimeUnit.NANOSECONDS);
        });
  }

  private void ignoreExiting() {
    if (workers.allWorkers(StopTimers::isExiting)) {
      quiet.complete(null);
    }
  }

  /** Returns whether the current thread runs a call of this pool. */
  boolean isInHandler() {
    return workers.isWorker();
  }

  @Override
  public boolean isInterrupted() {
    return interrupted;
  }

  /** Interrupts the running calls, and starts no more, except those of {@link #run}. */
  void interrupt() {
    interrupted = true;
    workers.interrupt();
  }

  /** Thread-safe. */
  int running() {
    return workers.count();
  }

  /** Thread-safe. */
  int waiting() {
    return workers.waiting();
  }

  /**
   * The calls of one handler, of which {@code width} may run at a time.
   *
   * <p>Invariant: of the calls that are not done, at most {@code width} are in the queue or on a
   * thread, and all of them if they are fewer.
   */
  private final class HandlerQueue implements Executor {
    private final String handler;
    private final int width;
    private final boolean endsAtStop;
    private final Queue<Runnable> calls = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();

    HandlerQueue(String handler, int width, boolean endsAtStop) {
      this.endsAtStop = endsAtStop;
      this.handler = handler;
      this.width = width;
    }

    @Override
    public void execute(Runnable call) {
      calls.add(call);
      if (count.getAndIncrement() >= width) {
        return;
      }
      if (endsAtStop) {
        workers.addAfterTurn(this::turn);
      } else {
        workers.add(this::turn);
      }
    }

    private void turn() {
      for (int i = 0; i < TURN && goesOn(); i++) {
        guarded(handler, calls.remove());
        if (count.decrementAndGet() < width) {
          return;
        }
      }
      if (goesOn()) {
        workers.add(this::turn);
      }
    }

    /** Ordered calls can resume later, so a stopping pool does not wait for them. */
    private boolean goesOn() {
      return !interrupted && !(endsAtStop && stopping);
    }
  }
}
