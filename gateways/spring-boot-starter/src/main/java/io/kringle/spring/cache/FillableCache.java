package io.kringle.spring.cache;

import io.kringle.CacheLookup.Miss;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;

/** A Spring cache that can store a loaded value without undoing a later eviction or put. */
interface FillableCache extends Cache {

  /** Like {@link #get(Object)}. Passes a miss on if a value may be loaded for it. */
  @Nullable ValueWrapper find(Object key, Consumer<Miss<Cached>> onMiss);

  /** Like {@link #find}, without blocking. */
  CompletableFuture<?> findAsync(Object key, Consumer<Miss<Cached>> onMiss);

  /** Stores a value that was loaded after a miss, unless the key has changed since. */
  void fill(Object key, Miss<Cached> miss, @Nullable Object value);

  @Override
  default @Nullable ValueWrapper get(Object key) {
    return find(key, miss -> {});
  }

  @Override
  default CompletableFuture<?> retrieve(Object key) {
    return findAsync(key, miss -> {});
  }
}
