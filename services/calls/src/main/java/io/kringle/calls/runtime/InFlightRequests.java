package io.kringle.calls.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Counts the answers that a node has to send before it stops. Thread-safe. */
final class InFlightRequests {
  private final CompletableFuture<Void> settled = new CompletableFuture<>();

  /** Guarded by this, as what follows. */
  private int owed;

  private boolean isStopping;

  /** Counts one more; false, without doing so, if the node is about to stop. */
  synchronized boolean owe() {
    if (!isStopping) {
      owed++;
    }
    return !isStopping;
  }

  synchronized boolean isStopping() {
    return isStopping;
  }

  /** One was sent. */
  void sent() {
    change(() -> owed--);
  }

  /** None can be sent any more, as the node has started again. */
  void forget() {
    change(() -> owed = 0);
  }

  /** Counts no further ones; completes when none is owed. */
  CompletionStage<Void> stop() {
    change(() -> isStopping = true);
    return settled.copy();
  }

  private void change(Runnable change) {
    synchronized (this) {
      change.run();
      if (!isStopping || owed > 0) {
        return;
      }
    }
    settled.complete(null);
  }
}
