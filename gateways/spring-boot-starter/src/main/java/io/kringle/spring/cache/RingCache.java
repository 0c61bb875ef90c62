package io.kringle.spring.cache;

import io.kringle.KringleCache;
import io.kringle.KringleClock;
import io.kringle.KringleException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.util.ReflectionUtils;

/**
 * Adapts a {@link KringleCache} to Spring. {@link Failures} decides about failed reads and writes;
 * a failed eviction always throws, because it leaves a stale value. Thread-safe.
 */
final class RingCache implements Cache {
  final LongAdder hits = new LongAdder();
  final LongAdder misses = new LongAdder();
  final StaleEntries stale;

  private final String name;
  private final KringleCache<Cached> cache;
  private final AllowedTypes types;
  private final Failures failures;

  RingCache(
      String name,
      KringleCache<Cached> cache,
      AllowedTypes types,
      Failures failures,
      KringleClock clock) {
    this.name = name;
    this.cache = cache;
    this.types = types;
    this.failures = failures;
    stale = new StaleEntries(cache, clock);
  }

  @Override
  public String getName() {
    return name;
  }

  @Override
  public KringleCache<?> getNativeCache() {
    return cache;
  }

  @Override
  public @Nullable ValueWrapper get(Object key) {
    try {
      return counted(failures.await(cache.get(CacheKeys.of(key))));
    } catch (KringleException failure) {
      return missed(failure);
    }
  }

  private @Nullable ValueWrapper counted(Optional<Cached> found) {
    (found.isPresent() ? hits : misses).increment();
    return found.orElse(null);
  }

  private @Nullable ValueWrapper missed(KringleException failure) {
    misses.increment();
    failures.tolerate(failure);
    return null;
  }

  @Override
  public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
    if (type != null) {
      types.declare(type);
    }
    return valueAs(get(key), type);
  }

  static <T> @Nullable T valueAs(@Nullable ValueWrapper hit, @Nullable Class<T> type) {
    Object value = hit == null ? null : hit.get();
    if (value != null && type != null && !type.isInstance(value)) {
      throw new IllegalStateException(
          "the cached value is a " + value.getClass().getName() + ", not a " + type.getName());
    }
    return new Cached(value).cast();
  }

  /**
   * Wraps a recursion and an interrupt like an exception of the loader. Spring passes any other
   * exception to the {@code CacheErrorHandler}, and may then run the method.
   */
  @Override
  public <T> @Nullable T get(Object key, Callable<T> loader) {
    String text = CacheKeys.of(key);
    CallerThread caller = new CallerThread();
    SynchronizedLoad load =
        new SynchronizedLoad(cache, text, failures, caller, () -> call(key, loader, caller));
    IllegalStateException recursion = load.recursion();
    if (recursion != null) {
      throw new ValueRetrievalException(key, loader, recursion);
    }
    CompletableFuture<Cached> result = counted(load, start(load, text));
    try {
      caller.serveUntil(result);
      return result.get().cast();
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
      String reason = "interrupted while waiting for a value of the cache " + name;
      throw new ValueRetrievalException(
          key,
          loader,
          new KringleException(KringleException.Kind.OUTCOME_UNKNOWN, reason, interrupt));
    } catch (ExecutionException failed) {
      ReflectionUtils.rethrowRuntimeException(
          failed.getCause() == null ? failed : failed.getCause());
      throw new AssertionError(failed);
    }
  }

  private CompletableFuture<Cached> start(SynchronizedLoad load, String key) {
    try {
      probe(key);
    } catch (KringleException failure) {
      return load.recover(failure);
    }
    return load.start().exceptionallyCompose(load::recover);
  }

  /**
   * During an outage, fails soon unless the key's leader responds. A load cannot be given a short
   * timeout, and an abandoned put could overtake a later eviction.
   */
  private void probe(String key) {
    if (failures.isOutage()) {
      failures.await(cache.get(key));
    }
  }

  private static CompletableFuture<?> call(Object key, Callable<?> loader, CallerThread caller) {
    if (caller.hasLeft()) {
      throw new CancellationException("the caller no longer waits");
    }
    return CompletableFuture.completedFuture(call(key, loader));
  }

  // Justification for the broad catch: Spring expects every exception of the loader to be wrapped.
  @SuppressWarnings("IllegalCatch")
  static <T> @Nullable T call(Object key, Callable<T> loader) {
    try {
      return loader.call();
    } catch (Exception thrown) {
      throw new ValueRetrievalException(key, loader, thrown);
    }
  }

  private CompletableFuture<Cached> counted(
      SynchronizedLoad load, CompletableFuture<Cached> result) {
    return result.whenComplete((value, thrown) -> (load.isHit() ? hits : misses).increment());
  }

  @Override
  public CompletableFuture<ValueWrapper> retrieve(Object key) {
    return offLoop(failures.limit(cache.get(CacheKeys.of(key))))
        .handle((found, thrown) -> thrown == null ? counted(found) : missed(Failures.of(thrown)));
  }

  @Override
  public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
    String text = CacheKeys.of(key);
    SynchronizedLoad load = new SynchronizedLoad(cache, text, failures, Runnable::run, loader);
    IllegalStateException recursion = load.recursion();
    if (recursion != null) {
      return CompletableFuture.failedFuture(recursion);
    }
    CompletableFuture<Cached> result =
        failures.isOutage()
            ? failures.limit(cache.get(text)).thenCompose(probed -> load.start())
            : load.start();
    return counted(load, offLoop(result).exceptionallyCompose(load::recover))
        .thenApply(Cached::cast);
  }

  /** Completes outside the event loop, because the application's code follows. */
  private static <T> CompletableFuture<T> offLoop(CompletableFuture<T> stage) {
    return stage.isDone() ? stage : stage.whenCompleteAsync((value, thrown) -> {});
  }

  @Override
  public void put(Object key, @Nullable Object value) {
    putText(CacheKeys.of(key), new Cached(value));
  }

  void putText(String text, Cached value) {
    try {
      probe(text);
      failures.watch(cache.put(text, value)).await();
    } catch (KringleException failure) {
      try {
        failures.await(cache.invalidate(text));
      } catch (KringleException oldValueMayRemain) {
        stale.evict(text);
        failure.addSuppressed(oldValueMayRemain);
      }
      failures.tolerate(failure);
    }
  }

  @Override
  public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
    String text = CacheKeys.of(key);
    if (value != null) {
      types.learn(value.getClass());
    }
    try {
      // A conflict means that another write succeeded, so all callers together make progress.
      while (true) {
        Optional<Cached> present = failures.await(cache.get(text));
        if (present.isPresent()
            || failures.watch(cache.putIfAbsent(text, new Cached(value))).await()) {
          return present.orElse(null);
        }
      }
    } catch (KringleException failure) {
      failures.tolerate(failure);
      return null;
    }
  }

  @Override
  public void evict(Object key) {
    evictIfPresent(key);
  }

  @Override
  public boolean evictIfPresent(Object key) {
    return evictText(CacheKeys.of(key));
  }

  boolean evictText(String text) {
    try {
      return failures.watch(cache.invalidate(text)).await();
    } catch (KringleException failure) {
      stale.evict(text);
      throw failure;
    }
  }

  @Override
  public void clear() {
    invalidate();
  }

  @Override
  public boolean invalidate() {
    try {
      return failures.watch(cache.clear()).await() > 0;
    } catch (KringleException failure) {
      stale.clear();
      throw failure;
    }
  }
}
