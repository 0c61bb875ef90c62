package io.kringle.node.spi.admission;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Counts the requests that must finish before a node stops. Thread-safe. */
public final class InFlightRequests {
  private final CompletableFuture<Void> settled = new CompletableFuture<>();

  /** Guarded by this, like the fields below. */
  private int count;

  private boolean isStopping;

  /** Counts a request, or returns false if the node is stopping. */
  public synchronized boolean tryBegin() {
    if (!isStopping) {
      count++;
    }
    return !isStopping;
  }

  public synchronized boolean isStopping() {
    return isStopping;
  }

  public void end() {
    change(() -> count--);
  }

  /** Forgets all requests, because the node has restarted. */
  public void forget() {
    change(() -> count = 0);
  }

  /** Rejects further requests. Completes when none is in flight. */
  public CompletionStage<Void> stop() {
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
