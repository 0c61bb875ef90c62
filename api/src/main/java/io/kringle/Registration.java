package io.kringle;

/** A handle that removes a service, worker, listener or timer from a node when it is closed. */
@FunctionalInterface
public interface Registration extends AutoCloseable {
  /** Removes the registered object. Running calls finish normally. Further calls have no effect. */
  @Override
  void close();
}
