package io.kringle.store.protocol;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.kringle.NearCacheOptions;
import io.kringle.common.Bytes;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.World;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/**
 * The entries of a node's local read cache, bounded by count, bytes and age. Entries are copied on
 * the way in and out. Eviction uses randomness that does not come from the node's {@code World}.
 */
final class CachedEntries {
  private final World world;
  private final Cache<String, Cached> cache;

  /** An entry, with the time to which its time to live refers. */
  private record Cached(KeyValues.Entry entry, long since) {}

  CachedEntries(World world, NearCacheOptions options) {
    // A minimum weight per entry enforces the limit on the count.
    long min = options.maxBytes() / options.maxEntries();
    this.world = world;
    this.cache =
        Caffeine.newBuilder()
            .ticker(world::now)
            .executor(Runnable::run)
            .maximumWeight(options.maxBytes())
            .<String, Cached>weigher((key, cached) ->
                (int) Math.min(Integer.MAX_VALUE, Math.max(min, bytes(cached.entry()))))
            .expireAfterWrite(options.maxAge())
            .build();
  }

  private static long bytes(KeyValues.Entry entry) {
    long ofKey = entry.key().getBytes(StandardCharsets.UTF_8).length;
    return ofKey + entry.value().map(Bytes::size).orElse(0);
  }

  private static KeyValues.Entry copy(KeyValues.Entry entry) {
    return new KeyValues.Entry(
        entry.key(),
        entry.version(),
        entry.value().map(value -> Bytes.of(value.array().clone())),
        entry.contentType(),
        entry.timeToLive(),
        entry.fence());
  }

  Optional<KeyValues.Entry> find(String key) {
    return Optional.ofNullable(cache.getIfPresent(key))
        .map(cached -> copy(cached.entry()).after(Duration.ofNanos(world.now() - cached.since())));
  }

  void put(KeyValues.Entry entry) {
    cache.put(entry.key(), new Cached(copy(entry), world.now()));
  }

  void dropOlder(String key, long version) {
    Cached held = cache.getIfPresent(key);
    if (held != null && held.entry().version() < version) {
      cache.invalidate(key);
    }
  }

  boolean hasAtLeast(String key, long version) {
    Cached held = cache.getIfPresent(key);
    return held != null && held.entry().version() >= version;
  }

  void dropAll(Arc arc) {
    cache.asMap().keySet().removeIf(key -> arc.contains(Id.ofKey(key)));
  }

  long count() {
    cache.cleanUp();
    return cache.estimatedSize();
  }
}
