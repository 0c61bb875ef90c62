package io.kringle.spring.cache;

import io.kringle.KringleException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;

/**
 * Makes a cache follow the caller's Spring transaction. Unlike Spring's own decorator, it lets a
 * transaction read its own changes, and undoes the loads of {@code sync = true}. Thread-safe.
 */
final class TransactionAwareCache implements Cache {
  private final RingCache shared;
  private final CacheValues values;
  private final Failures failures;

  /** Used up by the first change, because an application may keep this object for other work. */
  private final AtomicReference<PendingChanges.@Nullable OpenCall> call = new AtomicReference<>();

  TransactionAwareCache(RingCache shared, CacheValues values, Failures failures) {
    this.shared = shared;
    this.values = values;
    this.failures = failures;
  }

  /**
   * Returns a view that remembers the caller's transaction, if there is one. Spring asks for the
   * cache when a method is called, but changes it on the thread that completes the method's future.
   */
  Cache forCaller() {
    PendingChanges pending = PendingChanges.ofCurrentTransaction(shared);
    if (pending == null) {
      return this;
    }
    TransactionAwareCache view = new TransactionAwareCache(shared, values, failures);
    view.call.set(pending.newCall());
    return view;
  }

  /** Returns the call of this view, unless it ends in the transaction in which it began. */
  private PendingChanges.@Nullable OpenCall takeCall(@Nullable PendingChanges current) {
    PendingChanges.OpenCall taken = call.getAndSet(null);
    return taken == null || (taken.beganIn(current) && !taken.isRolledBack()) ? null : taken;
  }

  /** Repeats an eviction when the transaction of this view's call ends. */
  private void repeatInCall(@Nullable PendingChanges current, Consumer<PendingChanges> eviction) {
    PendingChanges.OpenCall origin = takeCall(current);
    if (origin != null) {
      origin.handOver(eviction);
    }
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
    return pending != null && pending.covers(key) ? copyOf(pending.valueOf(key)) : shared.get(key);
  }

  @Override
  public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
    PendingChanges pending = PendingChanges.ofCurrentTransaction(shared);
    if (pending == null || !pending.covers(key)) {
      return shared.get(key, type);
    }
    return RingCache.valueAs(copyOf(pending.valueOf(key)), type);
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
    Cached own = copyOf(pending.valueOf(key));
    return own == null ? RingCache.call(key, loader) : own.cast();
  }

  @Override
  public @Nullable CompletableFuture<?> retrieve(Object key) {
    PendingChanges pending = PendingChanges.ofCurrentTransaction(shared);
    return pending != null && pending.covers(key)
        ? CompletableFuture.completedFuture(copyOf(pending.valueOf(key)))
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
    Cached own = copyOf(pending.valueOf(key));
    return own == null ? loader.get() : CompletableFuture.completedFuture(own.cast());
  }

  @Override
  public void put(Object key, @Nullable Object value) {
    PendingChanges pending = PendingChanges.ofCurrentTransaction(shared);
    PendingChanges.OpenCall origin = takeCall(pending);
    if (origin != null
        && (handOver(origin, key, pending == null ? copyOf(new Cached(value)) : null)
            || origin.isRolledBack())) {
      // The write may not have been part of that transaction, so the old value must go in any case.
      evict(key);
    } else if (pending == null) {
      shared.put(key, value);
    } else {
      defer(pending, key, value);
    }
  }

  private static boolean handOver(
      PendingChanges.OpenCall origin, Object key, @Nullable Cached copy) {
    String text = CacheKeys.of(key);
    return origin.handOver(
        changes -> changes.add(text, Optional.ofNullable(origin.isRolledBack() ? null : copy)));
  }

  @Override
  public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
    PendingChanges pending = PendingChanges.ofCurrentTransaction(shared);
    if (pending != null && pending.covers(key)) {
      Cached own = copyOf(pending.valueOf(key));
      if (own == null) {
        defer(pending, key, value);
      }
      return own;
    }
    ValueWrapper present = shared.putIfAbsent(key, value);
    if (pending != null && present == null) {
      pending.evictUnlessCommitted(key);
    }
    return present;
  }

  /** As outside a transaction, a value that cannot be cached evicts the old one. */
  private void defer(PendingChanges pending, Object key, @Nullable Object value) {
    pending.evict(key);
    Cached copy = copyOf(new Cached(value));
    if (copy != null) {
      pending.put(key, copy);
    }
  }

  /** Returns null if there is no value, or if it cannot be cached. */
  // Justification for the broad catch: serializing runs the application's code.
  @SuppressWarnings("IllegalCatch")
  private @Nullable Cached copyOf(@Nullable Cached value) {
    try {
      return value == null ? null : values.decode(values.encode(value, Cached.class), Cached.class);
    } catch (IOException | RuntimeException invalid) {
      failures.tolerate(
          new KringleException(
              KringleException.Kind.INVALID,
              "cannot serialize a value of the cache " + getName() + ": " + invalid.getMessage(),
              invalid));
      return null;
    }
  }

  @Override
  public void evict(Object key) {
    PendingChanges pending = PendingChanges.ofCurrentTransaction(shared);
    String text = CacheKeys.of(key);
    repeatInCall(pending, changes -> changes.add(text, Optional.empty()));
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
    repeatInCall(pending, PendingChanges::clear);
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
