package io.kringle.node.process;

import io.kringle.node.spi.Completer;
import io.kringle.node.spi.Demand;
import io.kringle.node.spi.Handlers;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the callbacks of a node's futures on the application's executor, or else on a pool of their
 * own. Unlike the pool of the handlers, it outlives the node, whose last futures complete after the
 * stop. Thread-safe.
 *
 * <p>The pool runs {@link #MAX_CONCURRENCY} callbacks at a time, and further ones wait. A callback
 * that a thread waits for is exempt, because that thread may itself run a callback.
 */
final class CallbackThreads implements Completer {
  static final int MAX_CONCURRENCY = 1024;

  private static final String NAME = "a callback of a future";

  private final Completer offLoop;
  private final Consumer<Runnable> onLoop;

  /**
   * Creates an instance.
   *
   * @param threads runs each task on a thread of its own
   * @param failures has the log of failures
   * @param onLoop runs a completion on the calling thread
   */
  CallbackThreads(
      Optional<Executor> application,
      Executor threads,
      Handlers failures,
      Consumer<Runnable> onLoop) {
    this.onLoop = onLoop;
    offLoop =
        application
            .<Completer>map(
                given -> new ExecutorCompleter(given, threads, StopTimers::after, System::nanoTime))
            .orElseGet(() ->
                pooled(new HandlerPool(MAX_CONCURRENCY, threads, StopTimers::after, failures)));
  }

  /** Returns a completer that keeps to the pool's default concurrency. */
  static Completer pooled(Handlers pool) {
    Executor limited = pool.concurrent(NAME);
    Executor awaited = pool.concurrent(NAME, Integer.MAX_VALUE);
    return (completion, demand) -> {
      // Derived stages keep the demand, which must not keep the result.
      AtomicReference<@Nullable Runnable> unclaimed = new AtomicReference<>(completion);
      Runnable once =
          () -> {
            Runnable claimed = unclaimed.getAndSet(null);
            if (claimed != null) {
              claimed.run();
            }
          };
      demand.whenRaised(() -> awaited.execute(once));
      if (!demand.isRaised()) {
        limited.execute(once);
      }
    };
  }

  @Override
  public void complete(Runnable completion, Demand demand) {
    offLoop.complete(completion, demand);
  }

  @Override
  public void completeHere(Runnable completion) {
    onLoop.accept(completion);
  }
}
