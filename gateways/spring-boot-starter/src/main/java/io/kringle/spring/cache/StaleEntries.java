package io.kringle.spring.cache;

import io.kringle.KringleCache;
import io.kringle.KringleClock;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Retries the failed evictions of one cache in the background, until they succeed or the node
 * stops. Thread-safe; no method blocks.
 */
final class StaleEntries {
  /** Beyond this, the keys are forgotten and the cache is cleared, which is always safe. */
  private static final int MAX_KEYS = 10_000;

  private static final Duration RETRY_DELAY = Duration.ofMillis(250);
  private static final int BATCH_SIZE = 500;
  private static final Set<Kind> TRANSIENT =
      EnumSet.of(Kind.UNAVAILABLE, Kind.OUTCOME_UNKNOWN, Kind.TIMEOUT, Kind.OVERLOADED);

  private final KringleCache<?> cache;
  private final KringleClock clock;
  private final Set<String> keys = new LinkedHashSet<>();
  private boolean clears;
  private boolean isRetrying;

  StaleEntries(KringleCache<?> cache, KringleClock clock) {
    this.clock = clock;
    this.cache = cache;
  }

  synchronized void evict(String key) {
    if (!clears && keys.add(key) && keys.size() > MAX_KEYS) {
      clear();
    }
    schedule();
  }

  synchronized void clear() {
    keys.clear();
    clears = true;
    schedule();
  }

  private void schedule() {
    if (!isRetrying && (clears || !keys.isEmpty())) {
      isRetrying = true;
      clock.after(RETRY_DELAY, this::retry);
    }
  }

  private void retry() {
    boolean all;
    List<String> batch;
    synchronized (this) {
      all = clears;
      clears = false;
      batch = keys.stream().limit(BATCH_SIZE).toList();
      batch.forEach(keys::remove);
    }
    Stream<CompletableFuture<?>> attempts =
        all
            ? Stream.of(onFailure(cache.clear(), this::clear))
            : batch.stream().map(key -> onFailure(cache.invalidate(key), () -> evict(key)));
    var _ =
        CompletableFuture.allOf(attempts.toArray(CompletableFuture<?>[]::new))
            .whenComplete((done, thrown) -> endRetry());
  }

  private static CompletableFuture<?> onFailure(KringleFuture<?> attempt, Runnable again) {
    return attempt
        .whenComplete((result, thrown) -> {
          if (thrown != null && TRANSIENT.contains(Failures.of(thrown).kind())) {
            again.run();
          }
        })
        .toCompletableFuture();
  }

  private synchronized void endRetry() {
    isRetrying = false;
    schedule();
  }
}
