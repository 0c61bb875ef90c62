package io.kringle.spring.cache;

import io.kringle.KringleFuture;
import io.kringle.KringleStore;
import io.kringle.StoreEntry;
import io.kringle.WriteCondition;
import io.kringle.WriteResult;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.support.SimpleValueWrapper;

/**
 * A Spring cache whose entries are records of the replicated store. Failures of the store are
 * thrown as they are, so that the application's {@code CacheErrorHandler} decides. Thread-safe.
 */
final class StoreCache implements Cache {
  private static final Logger LOG = LoggerFactory.getLogger(StoreCache.class);

  private final String name;
  private final KringleStore store;
  private final CacheKeys keys;
  private final CacheValues values;
  private final Optional<Duration> timeToLive;

  /** The loads in progress in this JVM, by key in the store. Each has at least one caller. */
  private final Map<String, CompletableFuture<ValueWrapper>> loads = new ConcurrentHashMap<>();

  StoreCache(
      String name,
      KringleStore store,
      CacheKeys keys,
      CacheValues values,
      Optional<Duration> timeToLive) {
    this.name = name;
    this.store = store;
    this.keys = keys;
    this.values = values;
    this.timeToLive = timeToLive;
  }

  @Override
  public String getName() {
    return name;
  }

  @Override
  public KringleStore getNativeCache() {
    return store;
  }

  @Override
  public @Nullable ValueWrapper get(Object key) {
    return decode(store.get(keys.of(key)).await());
  }

  /** An unreadable entry is a miss, so that a new release of the application overwrites it. */
  private @Nullable ValueWrapper decode(StoreEntry entry) {
    try {
      return entry.isPresent() ? new SimpleValueWrapper(values.read(entry.value().get())) : null;
    } catch (IOException unreadable) {
      LOG.warn("Ignoring an unreadable entry of the cache {}: {}", name, unreadable.getMessage());
      return null;
    }
  }

  @Override
  public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
    ValueWrapper hit = get(key);
    Object value = hit == null ? null : hit.get();
    if (value != null && type != null && !type.isInstance(value)) {
      throw new IllegalStateException(
          "the cached value is a " + value.getClass().getName() + ", not a " + type.getName());
    }
    return type == null ? unwrap(hit) : type.cast(value);
  }

  @Override
  public <T> @Nullable T get(Object key, Callable<T> loader) {
    ValueWrapper hit = get(key);
    if (hit != null) {
      return unwrap(hit);
    }
    try {
      return unwrap(
          loadOnce(key, () -> CompletableFuture.completedFuture(load(key, loader))).join());
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
    }
  }

  // Justification for the broad catch: Spring expects every exception of the loader to be wrapped.
  @SuppressWarnings("IllegalCatch")
  private ValueWrapper load(Object key, Callable<?> loader) {
    // Another load may have ended since the caller's miss.
    ValueWrapper hit = get(key);
    if (hit != null) {
      return hit;
    }
    Object value;
    try {
      value = loader.call();
    } catch (Exception thrown) {
      throw new ValueRetrievalException(key, loader, thrown);
    }
    put(key, value);
    return new SimpleValueWrapper(value);
  }

  /** Runs a load on this thread, or shares the outcome of the load that is in progress. */
  private CompletableFuture<ValueWrapper> loadOnce(
      Object key, Supplier<CompletableFuture<ValueWrapper>> load) {
    String storeKey = keys.of(key);
    CompletableFuture<Void> start = new CompletableFuture<>();
    CompletableFuture<ValueWrapper> own =
        start
            .thenCompose(started -> load.get())
            .whenComplete((value, failure) -> loads.remove(storeKey));
    CompletableFuture<ValueWrapper> running = loads.putIfAbsent(storeKey, own);
    if (running != null) {
      return running;
    }
    start.complete(null);
    return own;
  }

  /** Completes outside the event loop, because Spring then calls the application's method. */
  @Override
  public CompletableFuture<ValueWrapper> retrieve(Object key) {
    return store.get(keys.of(key)).toCompletableFuture().thenApplyAsync(this::decode);
  }

  @Override
  public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
    return loadOnce(key, () -> retrieve(key).thenCompose(hit -> orLoad(hit, key, loader)))
        .thenApply(StoreCache::unwrap);
  }

  private <T> CompletableFuture<ValueWrapper> orLoad(
      @Nullable ValueWrapper hit, Object key, Supplier<CompletableFuture<T>> loader) {
    if (hit != null) {
      return CompletableFuture.completedFuture(hit);
    }
    return loader
        .get()
        .thenCompose(
            value ->
                write(key, value, WriteCondition.NONE)
                    .thenApplyAsync(written -> new SimpleValueWrapper(value)));
  }

  // Justification: Spring's interface leaves the type of a cached value to the caller.
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  private static <T> @Nullable T unwrap(@Nullable ValueWrapper hit) {
    return hit == null ? null : (T) hit.get();
  }

  @Override
  public void put(Object key, @Nullable Object value) {
    write(key, value, WriteCondition.NONE).await();
  }

  @Override
  public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
    // A conflict means that another write succeeded, so all callers together make progress.
    while (true) {
      StoreEntry entry = store.get(keys.of(key)).await();
      ValueWrapper present = decode(entry);
      if (present != null
          || write(key, value, WriteCondition.version(entry.version())).await().written()) {
        return present;
      }
    }
  }

  private KringleFuture<WriteResult> write(
      Object key, @Nullable Object value, WriteCondition condition) {
    return store.put(
        keys.of(key), values.write(value), condition, timeToLive, Optional.of("application/json"));
  }

  @Override
  public void evict(Object key) {
    evictIfPresent(key);
  }

  @Override
  public boolean evictIfPresent(Object key) {
    return store.delete(keys.of(key)).await().written();
  }

  @Override
  public void clear() {
    invalidate();
  }

  @Override
  public boolean invalidate() {
    return store.deleteByPrefix(keys.prefix()).await() > 0;
  }
}
