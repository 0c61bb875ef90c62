package io.kringle.node.process;

import io.kringle.DurationText;
import io.kringle.node.spi.Handlers;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs handlers on a limited number of threads; further calls wait in a queue. Calls of one handler
 * that must run in order have one place in the queue together. One service uses at most half of the
 * threads, so that a service that blocks leaves some to the others. {@link WorkerPool} decides how
 * many threads there are.
 */
final class HandlerPool implements Handlers {
  private static final Logger LOG = LoggerFactory.getLogger(HandlerPool.class);

  /** How many calls of one handler run before another has its turn. */
  private static final int TURN = 64;

  /** How long interrupted handlers have to finish. */
  private static final Duration AFTER_INTERRUPT = Duration.ofSeconds(1);

  private final int max;
  private final WorkerPool workers;
  private final Handlers onLoop;
  private final CompletableFuture<Void> quiet = new CompletableFuture<>();
  private volatile boolean stopping;

  /**
   * Makes a pool without threads.
   *
   * @param max how many calls run at a time; positive
   * @param threads gives each worker a thread
   * @param alarm looks after calls that wait
   * @param onLoop handlers that run on the event loop; the pool shares their log of failures
   */
  HandlerPool(int max, Executor threads, WorkerPool.Alarm alarm, Handlers onLoop) {
    this.max = max;
    this.workers = new WorkerPool(max, threads, alarm, System::nanoTime, this::allLeft);
    this.onLoop = onLoop;
  }

  @Override
  public void run(String handler, Runnable call) {
    workers.add(() -> guarded(handler, call));
  }

  @Override
  public Executor inOrder(String handler) {
    return new Lane(handler, 1);
  }

  @Override
  public Executor concurrency(String handler) {
    return new Lane(handler, Math.max(2, max / 2));
  }

  @Override
  public void failed(String handler, Throwable thrown) {
    onLoop.failed(handler, thrown);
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
      call.run();
    } catch (Throwable mistake) {
      failed(handler, mistake);
    }
  }

  /**
   * Begins no more calls that must run in order, and waits for all others. After {@code patience}
   * it begins no calls at all, interrupts those that run, and waits one second more.
   *
   * @return always completes
   */
  CompletionStage<Void> quiesce(Duration timeout) {
    stopping = true;
    if (workers.count() == 0) {
      quiet.complete(null);
    }
    return quiet
        .copy()
        .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
        .handle((calm, late) -> late == null)
        .thenCompose(
            calm -> {
              if (calm) {
                return quiet;
              }
              LOG.warn(
                  "{} handlers run for longer than {}: interrupted",
                  workers.count(),
                  DurationText.of(timeout));
              interrupt();
              return quiet
                  .copy()
                  .completeOnTimeout(null, AFTER_INTERRUPT.toNanos(), TimeUnit.NANOSECONDS);
            });
  }

  /** Interrupts the running calls, and begins no more. */
  void interrupt() {
    workers.interrupt();
  }

  /** Returns how many calls run. May be called from any thread. */
  int running() {
    return workers.count();
  }

  /** Returns how many calls wait for a thread. May be called from any thread. */
  int waiting() {
    return workers.waiting();
  }

  /**
   * The calls of one handler, of which {@code width} may run at a time.
   *
   * <p>Invariant: of the calls that are not done, at most {@code width} are in the queue or on a
   * thread, and all of them if they are fewer.
   */
  private final class Lane implements Executor {
    private final String handler;
    private final int width;
    private final Queue<Runnable> calls = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();

    Lane(String handler, int width) {
      this.handler = handler;
      this.width = width;
    }

    @Override
    public void execute(Runnable call) {
      calls.add(call);
      if (count.getAndIncrement() < width) {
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

    /**
     * Calls in order can go on later where they were, so the pool does not wait for them when it
     * stops.
     */
    private boolean goesOn() {
      return !(width == 1 && stopping);
    }
  }
}
