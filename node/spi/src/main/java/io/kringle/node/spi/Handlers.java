package io.kringle.node.spi;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the application's handlers: services, subscribers, group members, watchers, broadcast
 * listeners and update functions. Thread-safe. Exceptions are logged.
 *
 * <p>The queue is unbounded, so callers must limit what they submit. The parameter {@code handler}
 * names the handler in log lines.
 */
public interface Handlers {

  /** Runs a call, possibly concurrently with others. */
  void run(String handler, Runnable call);

  /** Returns an executor that runs the calls of one handler sequentially. */
  Executor inOrder(String handler);

  /**
   * Returns an executor that runs the calls of one handler concurrently, but never on all threads.
   */
  Executor concurrent(String handler);

  /** Logs a handler's exception, at a limited rate. */
  void failed(String handler, Throwable thrown);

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
