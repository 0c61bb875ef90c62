package io.kringle.http;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the memory that the bodies of all open requests take together, since clients decide how
 * many they send, how large, and how slowly. Thread-safe.
 */
final class MemoryBudget {
  private final long max;
  private final AtomicLong reserved = new AtomicLong();

  /** A budget of so many bytes. */
  MemoryBudget(long max) {
    this.max = max;
  }

  /**
   * Reserves bytes.
   *
   * @return false if too few are left. The only reservation may be larger than the budget.
   */
  boolean reserve(long bytes) {
    long now = reserved.addAndGet(bytes);
    boolean isReserved = now <= max || now == bytes;
    if (!isReserved) {
      release(bytes);
    }
    return isReserved;
  }

  void release(long bytes) {
    reserved.addAndGet(-bytes);
  }
}
