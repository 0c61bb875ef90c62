package io.kringle.beside.compare;

import io.kringle.bench.measure.Load;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Retries the writes that load a system's records, so that a timeout or a refusal during a stall
 * does not cost the system all later workloads.
 */
final class Retries {
  private static final int ATTEMPTS = 10;
  private static final Executor AFTER_BACKOFF =
      CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS, Load.THREADS);

  private final AtomicInteger count = new AtomicInteger();

  CompletionStage<Void> run(Supplier<CompletionStage<?>> write) {
    return run(write, ATTEMPTS);
  }

  private CompletionStage<Void> run(Supplier<CompletionStage<?>> write, int attempts) {
    CompletionStage<Void> written = write.get().thenRun(() -> {});
    return attempts == 1
        ? written
        : written.exceptionallyComposeAsync(
            failure -> {
              count.incrementAndGet();
              return run(write, attempts - 1);
            },
            AFTER_BACKOFF);
  }

  /** Returns the number of retries since the last call. */
  int takeCount() {
    return count.getAndSet(0);
  }
}
