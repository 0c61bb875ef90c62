package io.kringle;

/**
 * Counts the hits, misses and other calls of one {@link KringleCache} object.
 *
 * @param hits reads that found a value, including those of {@code nearHits}
 * @param nearHits reads that the near cache served without a request
 * @param misses reads that found no value, whether or not they then ran a loader
 * @param puts values that were stored, by a put or a load
 * @param invalidations completed calls of {@link KringleCache#invalidate}
 * @param loads runs of a loader
 * @param loadFailures runs of a loader that failed
 * @param rejections values that were not stored, because they were too large or had no room
 */
public record CacheStats(
    long hits,
    long nearHits,
    long misses,
    long puts,
    long invalidations,
    long loads,
    long loadFailures,
    long rejections) {}
