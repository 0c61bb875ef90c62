package io.kringle.spring.cache;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;

/**
 * Makes a cache follow the caller's Spring transaction. Unlike Spring's own decorator, it lets a
 * transaction read its own changes, and undoes the loads of {@code sync = true}. Thread-safe.
 */
final class TransactionAwareCache implements Cache {
  private final Cache shared;

  TransactionAwareCache(Cache shared) {
    this.shared = shared;
  }

  @Override
  public String getName() {
    return shared.getName();
  }

  @Override
  public Object getNativeCache() {
    return shared.getNativeCache();
  }

  @Override
  public @Nullable ValueWrapper get(Object key) {
    PendingChanges pending = PendingChanges.ofCurrentTransaction(shared);
    return pending != null && pending.covers(key) ? pending.valueOf(key) : shared.get(key);
  }

  @Override
  public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
    PendingChanges pending = PendingChanges.ofCurrentTransaction(shared);
    if (pending == null || !pending.covers(key)) {
      return shared.get(key, type);
    }
    return RingCache.valueAs(pending.valueOf(key), type);
  }

  @Override
  public <T> @Nullable T get(Object key, Callable<T> loader) {
    PendingChanges pending = PendingChanges.ofCurrentTransaction(shared);
    if (pending == null) {
      return shared.get(key, loader);
    }
    if (!pending.covers(key)) {
      return shared.get(
          key,
          () -> {
            pending.evictUnlessCommitted(key);
            return loader.call();
          });
    }
    Cached own = pending.valueOf(key);
    return own == null ? RingCache.call(key, loader) : own.cast();
  }

  @Override
  public @Nullable CompletableFuture<?> retrieve(Object key) {
    PendingChanges pending = PendingChanges.ofCurrentTransaction(shared);
    return pending != null && pending.covers(key)
        ? CompletableFuture.completedFuture(pending.valueOf(key))
        : shared.retrieve(key);
  }

  @Override
  public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
    PendingChanges pending = PendingChanges.ofCurrentTransaction(shared);
    if (pending == null) {
      return shared.retrieve(key, loader);
    }
    if (!pending.covers(key)) {
      // The loader runs on another thread, possibly after the transaction has ended.
      pending.evictUnlessCommitted(key);
      return shared.retrieve(key, loader);
    }
    Cached own = pending.valueOf(key);
    return own == null ? loader.get() : CompletableFuture.completedFuture(own.cast());
  }

  @Override
  public void put(Object key, @Nullable Object value) {
    PendingChanges pending = PendingChanges.ofCurrentTransaction(shared);
    if (pending == null) {
      shared.put(key, value);
    } else {
      pending.put(key, new Cached(value));
    }
  }

  @Override
  public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
    PendingChanges pending = PendingChanges.ofCurrentTransaction(shared);
    if (pending != null && pending.covers(key)) {
      Cached own = pending.valueOf(key);
      if (own == null) {
        pending.put(key, new Cached(value));
      }
      return own;
    }
    ValueWrapper present = shared.putIfAbsent(key, value);
    if (pending != null && present == null) {
      pending.evictUnlessCommitted(key);
    }
    return present;
  }

  @Override
  public void evict(Object key) {
    PendingChanges pending = PendingChanges.ofCurrentTransaction(shared);
    if (pending == null) {
      shared.evict(key);
    } else {
      pending.evict(key);
    }
  }

  /** Evicts at once, as the interface demands, and again after the commit. */
  @Override
  public boolean evictIfPresent(Object key) {
    PendingChanges pending = PendingChanges.ofCurrentTransaction(shared);
    if (pending != null) {
      pending.evict(key);
    }
    return shared.evictIfPresent(key);
  }

  @Override
  public void clear() {
    PendingChanges pending = PendingChanges.ofCurrentTransaction(shared);
    if (pending == null) {
      shared.clear();
    } else {
      pending.clear();
    }
  }

  /** Clears at once, as the interface demands, and again after the commit. */
  @Override
  public boolean invalidate() {
    PendingChanges pending = PendingChanges.ofCurrentTransaction(shared);
    if (pending != null) {
      pending.clear();
    }
    return shared.invalidate();
  }
}
