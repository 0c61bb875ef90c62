package io.kringle.spring.cache;

import static java.util.Objects.requireNonNull;

import io.kringle.CacheLookup.Miss;
import io.kringle.KringleException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Makes a cache follow the caller's Spring transaction. Unlike Spring's own decorator, it lets a
 * transaction read its own changes, and undoes the loads of {@code sync = true}. Thread-safe.
 */
final class TransactionAwareCache implements FillableCache {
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
  public @Nullable ValueWrapper find(Object key, Consumer<Miss<Cached>> onMiss) {
    PendingChanges pending = PendingChanges.ofCurrentTransaction(shared);
    return pending != null && pending.covers(key)
        ? copyOf(pending.valueOf(key))
        : shared.find(key, onMiss);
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
      return TransactionSynchronizationManager.isActualTransactionActive()
          ? loadInTransaction(key, loader)
          : shared.get(key, loader);
    }
    if (!pending.covers(key)) {
      return loadInTransaction(
          key,
          () -> {
            pending.evictUnlessCommitted(key);
            return loader.call();
          });
    }
    Cached own = copyOf(pending.valueOf(key));
    return own == null ? RingCache.call(key, loader) : own.cast();
  }

  /** Caches only the first run, because a transaction may read the same old data in every run. */
  private <T> @Nullable T loadInTransaction(Object key, Callable<T> loader) {
    AtomicBoolean hasRun = new AtomicBoolean();
    AtomicBoolean isOvertaken = new AtomicBoolean();
    try {
      return shared.get(
          key,
          () -> {
            if (hasRun.getAndSet(true)) {
              isOvertaken.set(true);
              throw new CancellationException("a second run must not be cached");
            }
            return loader.call();
          });
    } catch (ValueRetrievalException failure) {
      if (!isOvertaken.get()) {
        throw failure;
      }
      return RingCache.call(key, loader);
    }
  }

  @Override
  public CompletableFuture<?> findAsync(Object key, Consumer<Miss<Cached>> onMiss) {
    PendingChanges pending = PendingChanges.ofCurrentTransaction(shared);
    return pending != null && pending.covers(key)
        ? CompletableFuture.completedFuture(copyOf(pending.valueOf(key)))
        : shared.findAsync(key, onMiss);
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
  public void fill(Object key, Miss<Cached> miss, @Nullable Object value) {
    PendingChanges pending = PendingChanges.ofCurrentTransaction(shared);
    PendingChanges.OpenCall origin = takeCall(pending);
    if (pending == null && origin == null) {
      shared.fill(key, miss, value);
      return;
    }
    String text = CacheKeys.of(key);
    Cached copy = copyOf(new Cached(value));
    if (copy == null) {
      return;
    }
    if (origin == null) {
      requireNonNull(pending).fill(text, miss, copy);
    } else if (pending == null) { // A value that depends on two transactions is not cached.
      boolean isDeferred =
          origin.handOver(changes -> {
            if (!origin.isRolledBack()) {
              changes.fill(text, miss, copy);
            }
          });
      if (!isDeferred && !origin.isRolledBack()) {
        shared.fill(miss, copy);
      }
    }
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
    if (pending == null) {
      return shared.putIfAbsent(key, value);
    }
    if (pending.covers(key) && !pending.hasOverflowed()) {
      Cached own = copyOf(pending.valueOf(key));
      if (own == null) {
        try {
          pending.put(key, copy(new Cached(value)));
        } catch (KringleException invalid) {
          throw failures.counted(invalid);
        }
      }
      return own;
    }
    ValueWrapper present = null;
    try {
      present = shared.putIfAbsent(key, value);
      return present;
    } finally {
      // A write that has failed may have been stored too.
      if (present == null) {
        pending.evictUnlessCommitted(key);
      }
    }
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
  private @Nullable Cached copyOf(@Nullable Cached value) {
    try {
      return value == null ? null : copy(value);
    } catch (KringleException invalid) {
      failures.tolerate(invalid);
      return null;
    }
  }

  // Justification for the broad catch: serializing runs the application's code.
  @SuppressWarnings("IllegalCatch")
  private Cached copy(Cached value) {
    try {
      return values.decode(values.encode(value, Cached.class), Cached.class);
    } catch (IOException | RuntimeException invalid) {
      throw new KringleException(
          KringleException.Kind.INVALID,
          "cannot serialize a value of the cache " + getName() + ": " + invalid.getMessage(),
          invalid);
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
