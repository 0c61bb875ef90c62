package io.kringle;

import java.util.OptionalLong;

/**
 * Describes a cache in the whole ring. Each leader counts hits, misses and evictions from the time
 * at which it took over its range, and does not see the hits of near caches.
 *
 * @param name the name of the cache
 * @param entries the number of entries, including expired ones that are not removed yet
 * @param bytes the size of one replica of all entries, with their keys and overhead
 * @param maxBytes the cache's own maximum size, if it has one
 * @param hits reads that found a value
 * @param misses reads that found none
 * @param evictions entries that were removed to make room before they had expired
 */
public record CacheStatus(
    String name,
    long entries,
    long bytes,
    OptionalLong maxBytes,
    long hits,
    long misses,
    long evictions) {

  /** Returns the share of the reads that were hits, from 0 to 1; 0 without reads. */
  public double hitRate() {
    return hits == 0 ? 0 : hits / ((double) hits + misses);
  }
}
