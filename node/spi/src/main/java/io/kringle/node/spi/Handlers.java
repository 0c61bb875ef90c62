package io.kringle.node.spi;

import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Runs the application's handlers: services, subscribers, members of groups, watchers, listeners of
 * broadcasts, and changes of an update. May be used from any thread. Exceptions are logged.
 *
 * <p>This queue has no limit of its own. The callers limit what waits: subscriptions by their
 * options, services by their settings, updates by {@link CallQueue}.
 */
public interface Handlers {

  /**
   * Runs a call, possibly at the same time as others.
   *
   * @param handler describes the handler in log lines
   */
  void run(String handler, Runnable call);

  /**
   * Returns an executor that runs the calls of one handler one after the other, in order.
   *
   * @param handler describes the handler in log lines
   */
  Executor inOrder(String handler);

  /**
   * Returns an executor that runs the calls of one handler at the same time, but never on all
   * threads.
   *
   * @param handler describes the handler in log lines
   */
  Executor concurrency(String handler);

  /**
   * Logs an exception that a handler has thrown or has failed its stage with, at a limited rate.
   *
   * @param handler describes the handler
   */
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
}
