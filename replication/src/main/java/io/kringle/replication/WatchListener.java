package io.kringle.replication;

import io.kringle.common.Failure;
import java.util.List;

/** Receives changes of watched keys, on the node's event loop, once the watch is open. */
@FunctionalInterface
public interface WatchListener {

  /**
   * Receives events in order. Must not throw.
   *
   * @param events at least one; at most a few hundred kilobytes, or one record
   * @param taken run it, in a step of the node, to receive more; until then only a few batches are
   *     buffered, and the rest is fetched again later
   */
  void onEvents(List<WatchEvent> events, Runnable taken);

  /** Learns that the ring no longer permits the watch, which is now closed. Must not throw. */
  default void onDenied(Failure denial) {}
}
