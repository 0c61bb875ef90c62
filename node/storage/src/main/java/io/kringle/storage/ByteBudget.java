package io.kringle.storage;

/** The bytes that one read may still return. */
final class ByteBudget {
  private long left;

  ByteBudget(long bytes) {
    left = bytes;
  }

  /** Takes some bytes from the budget; returns whether it covered them. */
  boolean spend(long bytes) {
    left -= bytes;
    return left >= 0;
  }

  boolean isSpent() {
    return left <= 0;
  }
}
