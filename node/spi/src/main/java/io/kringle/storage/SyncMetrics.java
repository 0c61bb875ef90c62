package io.kringle.storage;

import java.util.function.LongConsumer;

/** Implemented by a storage that reports its fsyncs to the node's metrics. */
public interface SyncMetrics {
  /** Returns the number of fsyncs so far. Thread-safe. */
  long syncs();

  /** Sets the listener that receives the duration of each fsync, in nanoseconds, on its thread. */
  void onSync(LongConsumer listener);
}
