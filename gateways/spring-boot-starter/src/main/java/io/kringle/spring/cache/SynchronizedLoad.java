package io.kringle.spring.cache;

import io.kringle.KringleCache;
import io.kringle.KringleException;
import io.kringle.Names;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One call of a {@code @Cacheable(sync = true)} method, which loads a missing value. Runs the
 * method whenever the cache gives this call its turn, and remembers the latest run, which may still
 * serve the caller if the cache fails.
 */
final class SynchronizedLoad {
  /** The loads that wait for the current thread. */
  private static final ThreadLocal<List<SynchronizedLoad>> WAITING =
      ThreadLocal.withInitial(List::of);

  private final KringleCache<Cached> cache;
  private final String key;
  private final Failures failures;
  private final Executor executor;
  private final Supplier<? extends CompletableFuture<?>> method;
  private final List<SynchronizedLoad> outer = WAITING.get();

  /** The latest run for which the cache has asked. Guarded by this object. */
  private @Nullable CompletableFuture<Cached> latest;

  /** Refuses a turn that arrives after the cache has failed. Guarded by this object. */
  private boolean hasFailed;

  /** Must be created on the caller's thread. */
  SynchronizedLoad(
      KringleCache<Cached> cache,
      String key,
      Failures failures,
      Executor executor,
      Supplier<? extends CompletableFuture<?>> method) {
    this.cache = cache;
    this.key = key;
    this.failures = failures;
    this.executor = executor;
    this.method = method;
  }

  /** Returns the exception for a load that would wait for itself; otherwise null. */
  @Nullable IllegalStateException recursion() {
    return outer.stream().anyMatch(load -> load.cache.equals(cache) && load.key.equals(key))
        ? new IllegalStateException(
            "the load of the key %s of the cache %s needs its own value: use another key or cache"
                .formatted(Names.abbreviate(key), Names.abbreviate(cache.name())))
        : null;
  }

  /** Whether the cache has provided the value of another call. */
  synchronized boolean isHit() {
    return latest == null && !hasFailed;
  }

  CompletableFuture<Cached> start() {
    return failures.watch(cache.getAsync(key, same -> onTurn())).toCompletableFuture();
  }

  private CompletableFuture<Cached> onTurn() {
    // Delays the method until the lock is released.
    CompletableFuture<SynchronizedLoad> turn = new CompletableFuture<>();
    CompletableFuture<Cached> run = turn.thenCompose(SynchronizedLoad::run);
    synchronized (this) {
      if (hasFailed) {
        return CompletableFuture.failedFuture(new CancellationException("the call has ended"));
      }
      latest = run;
    }
    turn.complete(this);
    return run;
  }

  /**
   * Continues without the cache, unless the method itself has failed. A finished run that the cache
   * has not confirmed may predate an eviction, so the method then runs again.
   */
  CompletableFuture<Cached> recover(Throwable thrown) {
    CompletableFuture<Cached> own;
    synchronized (this) {
      hasFailed = true;
      own = latest;
    }
    if (own != null && own.isCompletedExceptionally()) {
      return own;
    }
    KringleException failure = Failures.of(thrown);
    failures.tolerate(failure);
    // The cache reports that a value cannot be serialized only after it has found it current.
    boolean mayBeStale =
        own != null && own.isDone() && failure.kind() != KringleException.Kind.INVALID;
    return own == null || mayBeStale ? run() : own;
  }

  private CompletableFuture<Cached> run() {
    return CompletableFuture.completedFuture(this)
        .thenComposeAsync(SynchronizedLoad::invoke, executor);
  }

  private CompletableFuture<Cached> invoke() {
    List<SynchronizedLoad> before = WAITING.get();
    WAITING.set(Stream.concat(outer.stream(), Stream.of(this)).toList());
    try {
      return method.get().thenApply(Cached::new);
    } finally {
      WAITING.set(before);
    }
  }
}
