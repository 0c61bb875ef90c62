package io.kringle.caches.runtime;

import io.kringle.KringleCaches;
import io.kringle.KringleException;
import io.kringle.caches.messages.CacheKey;
import io.kringle.common.HeapShares;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Bounds the memory of the cache values that wait to be stored. Thread-safe. */
final class PendingValues {

  private final AtomicLong bytes = new AtomicLong();
  private volatile long maxBytes = HeapShares.CACHE_WRITES.bytes();

  /** Sets the budget of the node, whose heap in a simulation is not that of the JVM. */
  void setLimit(long bytes) {
    maxBytes = bytes;
  }

  /** Counts a value, or returns why it cannot be sent. */
  Optional<KringleException> add(CacheKey key, int size) {
    if (size > KringleCaches.MAX_VALUE_BYTES) {
      String reason = "it has " + size + " bytes, more than " + KringleCaches.MAX_VALUE_BYTES;
      return Optional.of(RejectionReasons.of(KringleException.Kind.TOO_LARGE, key, reason));
    }
    if (bytes.getAndAdd(size) >= maxBytes) {
      remove(size);
      String reason =
          "cache values that wait to be stored fill their share of the heap; write fewer at a time";
      return Optional.of(RejectionReasons.of(KringleException.Kind.OVERLOADED, key, reason));
    }
    return Optional.empty();
  }

  void remove(int size) {
    bytes.addAndGet(-size);
  }
}
