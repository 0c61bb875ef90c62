package io.kringle.node.spi;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the application's callbacks, such as service and task handlers, for a node. Thread-safe.
 * Exceptions are logged.
 *
 * <p>Each registration, such as a service, a worker or a subscriber, has its own executor with its
 * own concurrency limit. A call within that limit gets a thread at once, so no registration can
 * starve another, and the node has at most as many handler threads as the limits add up to. A call
 * counts against its limit until it returns, even if it ignores an interrupt.
 *
 * <p>Calls beyond a limit wait in an unbounded queue, so callers must limit what they submit. The
 * parameter {@code handler} names the handler in log lines.
 */
public interface Handlers {
  /**
   * Runs a single call at once, also during and after a stop of the node. It is meant for callbacks
   * whose number is limited by the objects that the application holds, such as leases.
   */
  void run(String handler, Runnable call);

  /** Returns an executor that runs the calls of one handler sequentially, until the node stops. */
  Executor inOrder(String handler);

  /**
   * Like {@link #inOrder}, for listeners whose exceptions have no consequence. They are logged even
   * on the event loop and in a simulation.
   */
  // Justification for the broad catch: a failure of the application must not end the node.
  @SuppressWarnings("IllegalCatch")
  default Executor forListener(String handler) {
    Executor lane = inOrder(handler);
    return call ->
        lane.execute(() -> {
          try {
            call.run();
          } catch (RuntimeException thrown) {
            failed(handler, thrown);
          }
        });
  }

  /**
   * Returns an executor that runs up to {@code limit} calls of one handler at a time, until a
   * stopping node interrupts its handlers.
   */
  Executor concurrent(String handler, int limit);

  /** Returns an executor with the {@linkplain #defaultConcurrency default limit}. */
  default Executor concurrent(String handler) {
    return concurrent(handler, defaultConcurrency());
  }

  /** Returns the limit for a handler whose registration states none. */
  int defaultConcurrency();

  /** Logs a handler's exception, at a limited rate. */
  default void failed(String handler, Throwable thrown) {
    failed(handler, "", thrown);
  }

  /** Like {@link #failed(String, Throwable)}; {@code call} says which of its calls has failed. */
  void failed(String handler, String call, Throwable thrown);

  /**
   * Calls a handler.
   *
   * @param otherwise takes the exception if the handler throws; the exception is then rethrown
   */
  // Justification for the broad catch: the exception is rethrown.
  @SuppressWarnings("IllegalCatch")
  static void call(Runnable handler, Consumer<Throwable> otherwise) {
    try {
      handler.run();
    } catch (Throwable thrown) {
      otherwise.accept(thrown);
      throw thrown;
    }
  }

  /**
   * Whether the stopping node has interrupted its handlers. What they throw from then on is no
   * failure of the application.
   */
  default boolean isInterrupted() {
    return false;
  }

  /** Returns handlers that run on the node's event loop, for those that never block. */
  Handlers onLoop();

  /** Calls a handler that returns a stage, and turns its exception or null into a failed stage. */
  // Justification for the broad catch: a failure of the application must not end the node.
  @SuppressWarnings("IllegalCatch")
  static <T> CompletionStage<T> stageOf(Supplier<CompletionStage<T>> handler) {
    try {
      return Objects.requireNonNull(handler.get(), "it returned null");
    } catch (RuntimeException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }
}
