package io.kringle.auth;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * What the ring has said of tokens lately, also that there is none. An answer counts from the
 * moment that it was asked for, so that a revoked token works for {@link #TTL} at the most.
 * Thread-safe.
 */
final class TokenCache {
  static final Duration TTL = Duration.ofSeconds(3);

  /** How long the ring may take to answer. */
  static final Duration TIMEOUT = Duration.ofSeconds(3);

  private static final int MAX_SIZE = 10_000;

  private final Function<String, CompletionStage<Optional<IssuedToken>>> ring;
  private final LongSupplier nanos;

  /** The latest for each id, the one used last at the end. Guarded by this. */
  private final Map<String, Lookup> latest =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Lookup> eldest) {
          return size() > MAX_SIZE;
        }
      };

  /**
   * A question to the ring.
   *
   * @param before what the question before has brought, until this one has its answer
   */
  private record Lookup(
      long at, CompletableFuture<Optional<IssuedToken>> answer, Optional<IssuedToken> before) {
    Optional<IssuedToken> last() {
      return answer.isDone() && !answer.isCompletedExceptionally() ? answer.join() : before;
    }
  }

  /**
   * Nothing is known yet.
   *
   * @param ring finds a token by its id
   * @param nanos the time
   */
  TokenCache(Function<String, CompletionStage<Optional<IssuedToken>>> ring, LongSupplier nanos) {
    this.ring = ring;
    this.nanos = nanos;
  }

  /** Finds a token by its id. Callers that ask at the same time share one question to the ring. */
  CompletableFuture<Optional<IssuedToken>> find(String id) {
    long now = nanos.getAsLong();
    CompletableFuture<Optional<IssuedToken>> answer = new CompletableFuture<>();
    synchronized (this) {
      Lookup lookup = latest.get(id);
      if (lookup != null
          && now - lookup.at() < TTL.toNanos()
          && !lookup.answer().isCompletedExceptionally()) {
        return lookup.answer();
      }
      latest.put(id, new Lookup(now, answer, last(id)));
    }
    ring.apply(id)
        .whenComplete(
            (found, failure) -> {
              if (failure == null) {
                answer.complete(found);
              } else {
                answer.completeExceptionally(failure);
              }
            });
    return answer.orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Returns what the ring has said last, however long ago; empty if that was nothing. */
  synchronized Optional<IssuedToken> last(String id) {
    Lookup lookup = latest.get(id);
    return lookup == null ? Optional.empty() : lookup.last();
  }

  /** Has the ring asked anew. */
  synchronized void invalidate(String id) {
    latest.remove(id);
  }
}
