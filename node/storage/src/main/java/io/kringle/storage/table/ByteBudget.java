package io.kringle.storage.table;

/** Limits the total size of the results of one storage read. */
final class ByteBudget {
  private long left;

  ByteBudget(long bytes) {
    left = bytes;
  }

  /** Subtracts from the budget; returns whether the budget covered the bytes. */
  boolean spend(long bytes) {
    left -= bytes;
    return left >= 0;
  }

  boolean isSpent() {
    return left <= 0;
  }
}
