package io.kringle.caches.protocol;

import io.kringle.caches.messages.CacheKey;
import io.kringle.replication.service.ServiceContext;

/**
 * Gives every key of a shard a version, also a key without a value. A load that holds no {@link
 * LoadLeases lease} stores its value only if the version is still that of its miss. Keys share
 * counters by their hash, so the memory is fixed, and a collision only costs a later miss. The
 * versions exist only in the leader's memory, and each leader starts from a random number.
 *
 * <p>Invariant: a version is never 0, and changes whenever its key is put, invalidated or cleared.
 */
final class KeyVersions {

  private static final int MIN_COUNTERS = 8;
  private static final int MAX_COUNTERS = 1_024;

  /** All shards together take a small part of a leader's memory. */
  private static final int MEMORY_DIVISOR = 64 * CacheKey.SHARDS;

  private final long start;
  private final int[] counters;

  KeyVersions(ServiceContext context) {
    long affordable = context.host().memory().limitBytes() / MEMORY_DIVISOR / Integer.BYTES;
    counters = new int[Math.clamp(affordable, MIN_COUNTERS, MAX_COUNTERS)];
    start = context.random().nextLong() | 1;
  }

  long of(CacheKey key) {
    return start + 2L * counters[slot(key)] + 2L * counters[slot(key.cache().hashCode())];
  }

  void advance(CacheKey key) {
    counters[slot(key)]++;
  }

  void advanceAll(String cache) {
    counters[slot(cache.hashCode())]++;
  }

  private int slot(CacheKey key) {
    return slot(31 * key.cache().hashCode() + key.key().hashCode());
  }

  private int slot(int hash) {
    return Math.floorMod(hash ^ (hash >>> 16), counters.length);
  }

  long heapBytes() {
    return (long) Integer.BYTES * counters.length;
  }
}
