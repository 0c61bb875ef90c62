package io.kringle;

/** A handle to an open watch on the store. */
public interface StoreWatch {

  /**
   * Closes the watch. The listener is not called after the stage has completed. Further calls have
   * no effect.
   */
  KringleFuture<Void> close();
}
