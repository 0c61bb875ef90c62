package io.kringle.caches.runtime;

import io.kringle.caches.messages.CacheKey;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Counts this node's completed cache writes by the hash of their key, so that a near cache notices
 * them without being registered anywhere. A collision only costs a request. Thread-safe.
 */
final class LocalWrites {

  private static final int STRIPES = 4_096;

  private final AtomicIntegerArray counts = new AtomicIntegerArray(STRIPES);

  private static int stripe(String cache, String key) {
    int hash = 31 * cache.hashCode() + key.hashCode();
    return (hash ^ (hash >>> 16)) & (STRIPES - 1);
  }

  int count(String cache, String key) {
    return counts.get(stripe(cache, key));
  }

  void add(CacheKey key) {
    counts.incrementAndGet(stripe(key.cache(), key.key()));
  }

  void addToAll() {
    for (int stripe = 0; stripe < STRIPES; stripe++) {
      counts.incrementAndGet(stripe);
    }
  }
}
