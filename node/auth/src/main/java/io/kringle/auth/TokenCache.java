package io.kringle.auth;

import io.kringle.common.BoundedMap;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Caches the results of looking up access tokens, including misses. An entry ages from the start of
 * its lookup, so a revoked token works for at most {@link #TTL}. Thread-safe.
 */
final class TokenCache {
  static final Duration TTL = Duration.ofSeconds(3);
  static final Duration TIMEOUT = Duration.ofSeconds(3);
  static final int MAX_SIZE = 10_000;

  private final Function<String, CompletionStage<Optional<IssuedToken>>> ring;
  private final LongSupplier nanos;

  /** The latest lookup per id, in LRU order. Guarded by this. */
  private final BoundedMap<String, Lookup> latest = BoundedMap.lru(MAX_SIZE);

  /** {@code before} is the result of the previous lookup, until this one succeeds. */
  private record Lookup(
      long at, CompletableFuture<Optional<IssuedToken>> result, Optional<IssuedToken> before) {
    Optional<IssuedToken> last() {
      return result.isDone() && !result.isCompletedExceptionally() ? result.join() : before;
    }
  }

  TokenCache(Function<String, CompletionStage<Optional<IssuedToken>>> ring, LongSupplier nanos) {
    this.ring = ring;
    this.nanos = nanos;
  }

  /** Finds a token by its id. Concurrent callers share one lookup. */
  CompletableFuture<Optional<IssuedToken>> find(String id) {
    long now = nanos.getAsLong();
    CompletableFuture<Optional<IssuedToken>> result = new CompletableFuture<>();
    synchronized (this) {
      Lookup lookup = latest.get(id);
      if (lookup != null
          && now - lookup.at() < TTL.toNanos()
          && !lookup.result().isCompletedExceptionally()) {
        return lookup.result();
      }
      latest.put(id, new Lookup(now, result, last(id)));
    }
    ring.apply(id)
        .whenComplete((found, failure) -> {
          if (failure == null) {
            result.complete(found);
          } else {
            result.completeExceptionally(failure);
          }
        });
    return result.orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Returns the last known result, regardless of its age. */
  synchronized Optional<IssuedToken> last(String id) {
    return latest.find(id).flatMap(Lookup::last);
  }

  synchronized void invalidate(String id) {
    latest.remove(id);
  }
}
