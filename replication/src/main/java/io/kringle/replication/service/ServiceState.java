package io.kringle.replication.service;

import io.kringle.common.Failure;
import io.kringle.replication.ItemLoader;
import io.kringle.replication.ItemPrefetcher;
import java.util.Optional;

/**
 * The in-memory state of one collection of a {@link ReplicatedService}, for at most one term of its
 * leader. The next instance starts from the items. The defaults suit a state that has no timers and
 * keeps nothing in memory.
 */
public interface ServiceState {
  /** Returns why a request is rejected before its handler runs; empty to accept it. */
  default Optional<Failure> check(LeaderRequest<?> request) {
    return Optional.empty();
  }

  /**
   * Reads or names the items that the handler of a request will read, so that the node need not
   * block on the disk for them. It is a {@linkplain ItemLoader#isLoaded dry run} before {@link
   * #check}.
   */
  default void prefetch(LeaderRequest<?> request, ItemPrefetcher items) {}

  /** Called after each request, when its response is fixed or the request is held. */
  default void afterRequest(LeaderRequest<?> request) {}

  /** Removes expired items. Called after an election and every few minutes, if there are items. */
  default void sweep() {}

  /**
   * Whether the state may be dropped until the next request or sweep. Uncommitted changes and open
   * requests keep it anyway.
   */
  default boolean isIdle() {
    return true;
  }

  /** Whether a state that is not idle may be dropped for some seconds when memory is short. */
  default boolean isUnloadable() {
    return true;
  }

  /** Whether anything waits for {@link ServiceContext#time}, so that the clock is persisted. */
  default boolean hasDeadline() {
    return false;
  }

  /** Estimates the heap of the state in constant time, without its cached bytes. */
  default long heapBytes() {
    return 0;
  }

  /** Estimates the heap that {@link #dropCached} frees, in constant time. */
  default long cachedBytes() {
    return 0;
  }

  /** Drops whatever the state can read again when it needs it. */
  default void dropCached() {}

  /** Called when the state is dropped. Its timers and open requests end without its help. */
  default void end() {}
}
