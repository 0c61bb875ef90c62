package io.kringle.caches.protocol;

import java.util.HashMap;
import java.util.Map;

/**
 * Counts the recent uses of cache entries, which protect them from eviction by a {@link ClockHand}.
 * Keys are kept as hashes: a collision, like the loss of all counters, only costs some hits.
 */
final class References {

  private static final byte AFTER_WRITE = 1;
  static final byte AFTER_READ = 2;
  private static final int COUNTER_BYTES = 64;

  /** Invariant: all counters are positive. */
  private Map<Integer, Byte> counters = new HashMap<>();

  void written(String key) {
    counters.put(key.hashCode(), AFTER_WRITE);
  }

  void read(String key) {
    counters.put(key.hashCode(), AFTER_READ);
  }

  /** Returns whether the entry is spared, and counts the pass. */
  boolean spare(String key) {
    Byte left = counters.remove(key.hashCode());
    if (left != null && left > 1) {
      counters.put(key.hashCode(), (byte) (left - 1));
    }
    return left != null;
  }

  /** Returns what {@link #spare} would, without counting a pass. */
  boolean isReferenced(String key) {
    return counters.containsKey(key.hashCode());
  }

  void forget(String key) {
    counters.remove(key.hashCode());
  }

  long heapBytes() {
    return (long) COUNTER_BYTES * counters.size();
  }

  void clear() {
    counters = new HashMap<>();
  }
}
