package io.kringle.spring.cache;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.kringle.KringleStore;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;

/**
 * Provides caches that all nodes of a ring share. A cache is created on first use, and keeps its
 * entries in the store as JSON, under the key prefix {@code .cache/NAME/}. Thread-safe.
 */
public final class KringleCacheManager implements CacheManager {
  private final KringleStore store;
  private final KringleCacheProperties properties;
  private final CacheValues values;
  private final Map<String, Cache> caches = new ConcurrentHashMap<>();

  /** Creates a manager whose caches convert values with the given mapper. */
  public KringleCacheManager(
      KringleStore store, ObjectMapper mapper, KringleCacheProperties properties) {
    this.store = store;
    this.properties = properties;
    values = new CacheValues(mapper, properties.allowedPackages());
    properties.caches().keySet().forEach(this::getCache);
  }

  @Override
  public Cache getCache(String name) {
    return caches.computeIfAbsent(
        name,
        absent ->
            new StoreCache(
                name, store, new CacheKeys(name), values, properties.timeToLiveOf(name)));
  }

  @Override
  public Collection<String> getCacheNames() {
    return List.copyOf(caches.keySet());
  }
}
