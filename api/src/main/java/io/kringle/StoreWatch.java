package io.kringle;

/** A handle to an open watch on the store. */
public interface StoreWatch extends Registration {

  /**
   * Returns a future that completes when the watch has ended: normally if you have cancelled or
   * closed it, and otherwise with a {@link KringleException}, which is also logged. A watch
   * outlasts outages and restarts of its node, but ends with
   *
   * <ul>
   *   <li>{@code PERMISSION_DENIED} if the token of a client no longer permits it;
   *   <li>{@code CLOSED} if its node stops, leaves the ring or fails for good;
   *   <li>{@code OVERLOADED} if other watches have taken its place during a restart of the node.
   * </ul>
   */
  KringleFuture<Void> ended();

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
