package io.kringle.spring.cache;

import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.common.RateLimiter;
import io.kringle.common.io.Logs;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;

/**
 * Decides whether a failed operation of a Spring cache throws or counts as a miss. Thread-safe.
 *
 * <p>After the ring was unavailable, reads are still sent, but awaited only briefly. A circuit
 * breaker would also turn the hits of the ring's healthy ranges into misses.
 */
final class Failures {
  static final Duration BRIEF_WAIT = Duration.ofMillis(250);

  private static final Logger LOG = Logs.get(Failures.class);
  private static final Duration OUTAGE_MEMORY = Duration.ofMinutes(1);

  private final String cache;
  private final boolean throwsFailures;
  private final AtomicLong outageEndNanos;
  private final LongAdder count = new LongAdder();
  private final RateLimiter warnings = new RateLimiter(1.0 / 60, 1);

  /** The caches of a node share {@code outageEndNanos}, so that only one waits for the timeout. */
  Failures(String cache, boolean throwsFailures, AtomicLong outageEndNanos) {
    this.cache = cache;
    this.throwsFailures = throwsFailures;
    this.outageEndNanos = outageEndNanos;
  }

  static KringleException of(Throwable thrown) {
    Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
    return cause instanceof KringleException known
        ? known
        : new KringleException(Kind.TIMEOUT, "the ring did not respond: " + cause, thrown);
  }

  boolean isOutage() {
    return outageEndNanos.get() - System.nanoTime() > 0;
  }

  /** Notes whether the operation finds the ring unavailable, even if nobody waits for it. */
  <T> KringleFuture<T> watch(KringleFuture<T> operation) {
    return operation
        .onLoop()
        .whenComplete((result, thrown) -> {
          Kind kind = thrown == null ? null : of(thrown).kind();
          if (kind == Kind.UNAVAILABLE || kind == Kind.OUTCOME_UNKNOWN) {
            outageEndNanos.set(System.nanoTime() + OUTAGE_MEMORY.toNanos());
          }
        });
  }

  /** Waits for an operation that may safely go on in the background; briefly during an outage. */
  <T> T await(KringleFuture<T> operation) {
    return isOutage() ? watch(operation).await(BRIEF_WAIT) : watch(operation).await();
  }

  /** Like {@link #await}, without blocking. */
  <T> CompletableFuture<T> limit(KringleFuture<T> operation) {
    CompletableFuture<T> stage = watch(operation).toCompletableFuture();
    return isOutage()
        ? stage.copy().orTimeout(BRIEF_WAIT.toMillis(), TimeUnit.MILLISECONDS)
        : stage;
  }

  /** Counts a failure, and returns it. */
  KringleException counted(KringleException failure) {
    // The cache's statistics count these two, also for loads, which do not report them.
    if (failure.kind() != Kind.TOO_LARGE && failure.kind() != Kind.NO_SPACE) {
      count.increment();
    }
    return failure;
  }

  /** Counts a failure that a call can do without, and logs or throws it. */
  void tolerate(KringleException failure) {
    counted(failure);
    if (throwsFailures) {
      throw failure;
    }
    if (mayWarn()) {
      LOG.warn(
          "A call continues without the cache {} (logged at most once a minute): {}",
          cache,
          failure.getMessage());
    }
  }

  private synchronized boolean mayWarn() {
    return warnings.tryTake(1, System.nanoTime());
  }

  long count() {
    return count.sum();
  }
}
