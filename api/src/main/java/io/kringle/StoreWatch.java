package io.kringle;

/** A handle to an open watch on the store. */
public interface StoreWatch extends Registration {

  /**
   * Cancels the watch. The listener is not called after the stage has completed. Further calls have
   * no effect.
   */
  KringleFuture<Void> cancel();

  /**
   * Cancels the watch like {@link #cancel}, but does not wait. A running call finishes normally.
   */
  @Override
  default void close() {
    var _ = cancel();
  }
}
