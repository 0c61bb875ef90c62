package io.kringle.calls.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Counts the requests that must finish before a node stops. Thread-safe. */
final class InFlightRequests {
  private final CompletableFuture<Void> settled = new CompletableFuture<>();

  /** Guarded by this, like the fields below. */
  private int count;

  private boolean isStopping;

  /** Counts a request, or returns false if the node is stopping. */
  synchronized boolean tryBegin() {
    if (!isStopping) {
      count++;
    }
    return !isStopping;
  }

  synchronized boolean isStopping() {
    return isStopping;
  }

  void end() {
    change(() -> count--);
  }

  /** Forgets all requests, because the node has restarted. */
  void forget() {
    change(() -> count = 0);
  }

  /** Rejects further requests. Completes when none is in flight. */
  CompletionStage<Void> stop() {
    change(() -> isStopping = true);
    return settled.copy();
  }

  private void change(Runnable change) {
    synchronized (this) {
      change.run();
      if (!isStopping || count > 0) {
        return;
      }
    }
    settled.complete(null);
  }
}
