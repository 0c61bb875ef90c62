package io.kringle;

import java.time.Duration;

/**
 * Options for a {@linkplain KringleStore#nearCache near cache}, a local copy of read records.
 *
 * @param prefix the prefix of the keys to cache; empty for all keys. A watch on this prefix keeps
 *     the cache up to date
 * @param maxEntries the maximum number of entries; at least 1
 * @param maxBytes the maximum total size of the keys and values, in bytes; at least {@code
 *     maxEntries}
 * @param maxAge the maximum time that an entry stays in the cache; positive
 * @param maxStaleness the maximum time for which an entry is served while the watch cannot confirm
 *     it; at least 5 s, because an idle watch is confirmed about every 4 s
 */
public record NearCacheOptions(
    String prefix, long maxEntries, long maxBytes, Duration maxAge, Duration maxStaleness) {

  private static final Duration MIN_STALENESS = Duration.ofSeconds(5);

  /**
   * The defaults: all keys, 10 000 entries, 16 MiB, a maximum age of ten minutes and a maximum
   * staleness of ten seconds.
   */
  public static final NearCacheOptions DEFAULT =
      new NearCacheOptions("", 10_000, 16L << 20, Duration.ofMinutes(10), Duration.ofSeconds(10));

  /** Validates the arguments. */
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

  /** Returns a copy that caches only keys with the given prefix. */
  public NearCacheOptions withPrefix(String newPrefix) {
    return new NearCacheOptions(newPrefix, maxEntries, maxBytes, maxAge, maxStaleness);
  }

  /** Returns a copy with the given size limits. */
  public NearCacheOptions withSize(long entries, long bytes) {
    return new NearCacheOptions(prefix, entries, bytes, maxAge, maxStaleness);
  }

  /** Returns a copy with the given maximum age and maximum staleness. */
  public NearCacheOptions withExpiry(Duration age, Duration staleness) {
    return new NearCacheOptions(prefix, maxEntries, maxBytes, age, staleness);
  }
}
