package io.kringle;

import java.time.Duration;

/**
 * The size of a near cache, and how old its entries may be.
 *
 * @param prefix of the keys that are cached; empty for all keys. One watch of this prefix reports
 *     each change, and so keeps the cache fresh
 * @param maxEntries the largest number of entries; at least 1
 * @param maxBytes the largest size of all keys and values together, in bytes; at least {@code
 *     maxEntries}
 * @param maxAge how long an entry stays in the cache; positive
 * @param maxStaleness how old an answer may be if the watch cannot confirm it; at least 5 s, as a
 *     watch without changes is confirmed about every 4 s
 */
public record NearCacheOptions(
    String prefix, long maxEntries, long maxBytes, Duration maxAge, Duration maxStaleness) {

  private static final Duration MIN_STALENESS = Duration.ofSeconds(5);

  /** All keys, 10 000 entries, 16 MiB, an age of ten minutes, a staleness of ten seconds. */
  public static final NearCacheOptions DEFAULT =
      new NearCacheOptions("", 10_000, 16L << 20, Duration.ofMinutes(10), Duration.ofSeconds(10));

  /** Checks the ranges. */
  public NearCacheOptions {
    if (maxEntries < 1) {
      throw new IllegalArgumentException("maxEntries must be at least 1, was " + maxEntries);
    }
    if (maxBytes < maxEntries) {
      throw new IllegalArgumentException(
          "maxBytes must be at least maxEntries, " + maxEntries + ", was " + maxBytes);
    }
    if (maxAge.isNegative() || maxAge.isZero()) {
      throw new IllegalArgumentException("maxAge must be positive, was " + DurationText.of(maxAge));
    }
    if (maxStaleness.compareTo(MIN_STALENESS) < 0) {
      throw new IllegalArgumentException(
          "maxStaleness must be at least 5 s, was " + DurationText.of(maxStaleness));
    }
  }

  /** Returns these options for the keys with a prefix. */
  public NearCacheOptions withPrefix(String newPrefix) {
    return new NearCacheOptions(newPrefix, maxEntries, maxBytes, maxAge, maxStaleness);
  }

  /** Returns these options with another size. */
  public NearCacheOptions withSize(long entries, long bytes) {
    return new NearCacheOptions(prefix, entries, bytes, maxAge, maxStaleness);
  }

  /** Returns these options with another age and staleness. */
  public NearCacheOptions withExpiry(Duration age, Duration staleness) {
    return new NearCacheOptions(prefix, maxEntries, maxBytes, age, staleness);
  }
}
