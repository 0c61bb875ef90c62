package io.kringle.cli.load;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the rows of a bulk load by state, for progress reports. Thread-safe. */
public final class LoadCounts {
  final AtomicLong read = new AtomicLong();
  final AtomicLong stored = new AtomicLong();
  final AtomicLong refused = new AtomicLong();
  final AtomicLong retried = new AtomicLong();

  /** The stored rows that did not exist before. */
  final AtomicLong created = new AtomicLong();

  public long stored() {
    return stored.get();
  }

  public long refused() {
    return refused.get();
  }

  /** Returns the fraction of the rows read so far that are stored or refused. */
  double fraction() {
    return (double) (stored() + refused()) / Math.max(1, read.get());
  }
}
