package io.kringle.spring.cache;

import io.kringle.CacheLookup;
import io.kringle.CacheLookup.Miss;
import io.kringle.KringleCache;
import io.kringle.KringleClock;
import io.kringle.KringleException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Adapts a {@link KringleCache} to Spring. {@link Failures} decides about failures that only cost a
 * miss. A failure always throws if it may leave a stale value, or if the result says who has
 * written. Thread-safe.
 */
final class RingCache implements FillableCache {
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
  public @Nullable ValueWrapper find(Object key, Consumer<Miss<Cached>> onMiss) {
    try {
      return counted(failures.await(cache.lookUp(CacheKeys.of(key))), onMiss);
    } catch (KringleException failure) {
      return missed(failure);
    }
  }

  private @Nullable ValueWrapper counted(CacheLookup<Cached> found, Consumer<Miss<Cached>> onMiss) {
    return switch (found) {
      case CacheLookup.Hit<Cached> hit -> {
        hits.increment();
        yield hit.value();
      }
      case Miss<Cached> miss -> {
        misses.increment();
        onMiss.accept(miss);
        yield null;
      }
    };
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
  public CompletableFuture<ValueWrapper> findAsync(Object key, Consumer<Miss<Cached>> onMiss) {
    return offLoop(failures.limit(cache.lookUp(CacheKeys.of(key))))
        .handle((found, thrown) ->
            thrown == null ? counted(found, onMiss) : missed(Failures.of(thrown)));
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
  public void fill(Object key, Miss<Cached> miss, @Nullable Object value) {
    fill(miss, new Cached(value));
  }

  /** Unlike a put, a fill may go on in the background, and leaves no old value if it fails. */
  void fill(Miss<Cached> miss, Cached value) {
    try {
      failures.await(miss.fill(value));
    } catch (KringleException failure) {
      failures.tolerate(failure);
    }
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
        evictText(text);
      } catch (KringleException oldValueMayRemain) {
        oldValueMayRemain.addSuppressed(failure);
        throw failures.counted(oldValueMayRemain);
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
        Optional<Cached> present = failures.watch(cache.get(text)).await();
        if (present.isPresent()
            || failures.watch(cache.putIfAbsent(text, new Cached(value))).await()) {
          return present.orElse(null);
        }
      }
    } catch (KringleException failure) {
      throw failures.counted(failure);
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
