package io.kringle.spring.cache;

import io.kringle.CacheLookup.Miss;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;

/**
 * A cache as one call of a {@code @Cacheable} method sees it. Without {@code sync = true}, Spring
 * reads the key, runs the method, and puts its result; this view makes the put depend on the read.
 * Thread-safe, because a future completes on any thread.
 */
final class CacheableCall implements Cache {
  private final FillableCache cache;

  /** Null if the read has failed or was not made, so that nothing shows a result to be current. */
  private volatile @Nullable Miss<Cached> miss;

  CacheableCall(FillableCache cache) {
    this.cache = cache;
  }

  @Override
  public @Nullable ValueWrapper get(Object key) {
    return cache.find(key, found -> miss = found);
  }

  @Override
  public CompletableFuture<?> retrieve(Object key) {
    return cache.findAsync(key, found -> miss = found);
  }

  @Override
  public void put(Object key, @Nullable Object value) {
    Miss<Cached> read = miss;
    if (read != null) {
      cache.fill(key, read, value);
    }
  }

  @Override
  public String getName() {
    return cache.getName();
  }

  @Override
  public Object getNativeCache() {
    return cache.getNativeCache();
  }

  @Override
  public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
    return cache.get(key, type);
  }

  @Override
  public <T> @Nullable T get(Object key, Callable<T> loader) {
    return cache.get(key, loader);
  }

  @Override
  public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
    return cache.retrieve(key, loader);
  }

  @Override
  public void evict(Object key) {
    cache.evict(key);
  }

  @Override
  public void clear() {
    cache.clear();
  }
}
