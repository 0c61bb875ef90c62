package io.kringle.caches.http;

import io.kringle.CacheStatus;
import java.util.List;
import java.util.Optional;

/** The JSON documents of caches. */
public final class CacheJson {
  private CacheJson() {}

  /** The response of {@code GET /v1/caches}. */
  public record Listing(List<Summary> caches) {}

  /** A cache; see {@link CacheStatus}. It has no {@code hitRate} before its first read. */
  public record Summary(
      String name,
      long entries,
      long bytes,
      Optional<Long> maxBytes,
      long hits,
      long misses,
      Optional<Double> hitRate,
      long evictions) {
    static Summary of(CacheStatus cache) {
      boolean wasRead = cache.hits() > 0 || cache.misses() > 0;
      return new Summary(
          cache.name(),
          cache.entries(),
          cache.bytes(),
          cache.maxBytes().stream().boxed().findFirst(),
          cache.hits(),
          cache.misses(),
          wasRead ? Optional.of(cache.hitRate()) : Optional.empty(),
          cache.evictions());
    }
  }

  /** The response to clearing a cache: the number of removed entries. */
  public record Cleared(long removed) {}
}
