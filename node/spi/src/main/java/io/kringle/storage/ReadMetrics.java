package io.kringle.storage;

import java.time.Duration;

/** Implemented by a storage that reports its cache misses to the node's metrics. Thread-safe. */
public interface ReadMetrics {
  /** Returns the number of completed reads that missed the cache. A range counts as one read. */
  long cacheMisses();

  /** Returns how many of the {@link #cacheMisses} blocked the event loop. */
  long blockingReads();

  /** Returns the total time of the {@link #cacheMisses}, including their wait for a thread. */
  Duration missTime();
}
