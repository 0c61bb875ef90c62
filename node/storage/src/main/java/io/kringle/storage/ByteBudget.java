package io.kringle.storage;

/** Tracks the bytes that one read may still return. */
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
