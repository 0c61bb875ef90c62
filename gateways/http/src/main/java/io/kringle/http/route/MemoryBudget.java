package io.kringle.http.route;

import java.util.concurrent.atomic.AtomicLong;

/** Limits the total memory of HTTP request bodies, which clients control. Thread-safe. */
final class MemoryBudget {
  private final long max;
  private final AtomicLong reserved = new AtomicLong();

  MemoryBudget(long max) {
    this.max = max;
  }

  /** Returns false if too few bytes are left. A sole reservation may exceed the budget. */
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
