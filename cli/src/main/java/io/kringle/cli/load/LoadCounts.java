package io.kringle.cli.load;

import java.util.concurrent.atomic.AtomicLong;

/** How many rows of a load have come how far. Thread-safe. */
public final class LoadCounts {
  private final AtomicLong taken = new AtomicLong();
  private final AtomicLong stored = new AtomicLong();
  private final AtomicLong added = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();
  private final AtomicLong retried = new AtomicLong();

  /** A row was read. */
  void take() {
    taken.incrementAndGet();
  }

  /** A row is stored, where there was none or one before; how many are. */
  long store(boolean isNew) {
    if (isNew) {
      added.incrementAndGet();
    }
    return stored.incrementAndGet();
  }

  /** A row will not be stored. */
  void refuse() {
    refused.incrementAndGet();
  }

  /** A row was not stored at the first try. */
  void retry() {
    retried.incrementAndGet();
  }

  public long stored() {
    return stored.get();
  }

  /** How many of the stored ones are new. */
  long added() {
    return added.get();
  }

  public long refused() {
    return refused.get();
  }

  long retried() {
    return retried.get();
  }

  /** Which part of the rows that were read is done with, 0 to 1. */
  double share() {
    return (double) (stored.get() + refused.get()) / Math.max(1, taken.get());
  }
}
