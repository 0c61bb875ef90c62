package io.kringle.bench;

import io.kringle.KringleStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/** Fills the key-value store with data before a benchmark starts to measure. */
final class Preload {
  private static final int IN_FLIGHT = 64;

  private Preload() {}

  static String key(int number) {
    return "key-" + number;
  }

  /** Writes the keys from {@code from} up to but excluding {@code to}; throws if a write fails. */
  static void put(KringleStore store, int from, int to, byte[] value) throws InterruptedException {
    Semaphore inFlight = new Semaphore(IN_FLIGHT);
    CompletableFuture<Void> failure = new CompletableFuture<>();
    for (int i = from; i < to && !failure.isDone(); i++) {
      inFlight.acquire();
      store
          .put(key(i), value)
          .whenComplete(
              (written, failed) -> {
                inFlight.release();
                if (failed != null) {
                  failure.completeExceptionally(failed);
                }
              });
    }
    inFlight.acquire(IN_FLIGHT);
    failure.complete(null);
    failure.join();
  }
}
