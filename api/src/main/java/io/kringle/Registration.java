package io.kringle;

/**
 * A handle that removes a service, worker, subscription, watch, listener or timer from a node when
 * it is closed. Closing never blocks, and is allowed on any thread and after the node has stopped.
 */
@FunctionalInterface
public interface Registration extends AutoCloseable {
  /** Removes the registered object. Running calls finish normally. Further calls have no effect. */
  @Override
  void close();
}
