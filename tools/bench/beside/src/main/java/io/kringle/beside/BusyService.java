package io.kringle.beside;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;

/** A simulated service for overload benchmarks that handles one request per CPU at a time. */
interface BusyService extends AutoCloseable {
  int CONCURRENCY = Runtime.getRuntime().availableProcessors();
  Duration TAKES = Duration.ofMillis(5);

  /** The timeout of a call. */
  Duration TIMEOUT = Duration.ofSeconds(2);

  /** Sends a request. */
  CompletionStage<?> call();

  @Override
  void close();

  /** Handles a request, which takes a thread but no processor. */
  static void work() {
    long end = System.nanoTime() + TAKES.toNanos();
    for (long left = TAKES.toNanos(); left > 0; left = end - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }
}
