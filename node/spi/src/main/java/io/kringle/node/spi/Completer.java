package io.kringle.node.spi;

import io.kringle.spi.InternalThread;

/** Chooses the threads on which the callbacks of the Java API's futures run. */
@FunctionalInterface
public interface Completer {
  /** Completes each stage on the calling thread. */
  Completer DIRECT = (completion, demand) -> completion.run();

  /**
   * Runs a completion exactly once, on a thread that the application's callbacks may block.
   *
   * @param demand tells whether a thread waits for the completion
   */
  void complete(Runnable completion, Demand demand);

  /** Runs a completion on the calling thread, with the callbacks that were added for the loop. */
  default void completeHere(Runnable completion) {
    completion.run();
  }

  /** Returns whether the current thread is an event loop. */
  default boolean isOnLoop() {
    return Thread.currentThread() instanceof InternalThread;
  }
}
