package io.kringle.webrtc;

import io.kringle.http.route.ProblemException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * Limits the signals that one browser sends, and delivers those to the same peer one at a time. A
 * slow peer does not delay signals to others. Thread-safe.
 */
final class SignalOutbox {
  static final int MAX_PENDING = 32;

  private static final long SECOND_NANOS = 1_000_000_000;
  private static final long BURST_NANOS = 2 * SECOND_NANOS;

  private final int perSecond;
  private final LongSupplier nanos;

  /** The last pending signal to each peer. Guarded by this, like the fields below. */
  private final Map<String, CompletableFuture<Void>> last = new HashMap<>();

  private int pending;
  private long sequence;

  /** When the signals so far would have been sent at exactly the permitted rate. */
  private long dueNanos;

  SignalOutbox(int perSecond, LongSupplier nanos) {
    this.perSecond = perSecond;
    this.nanos = nanos;
    dueNanos = nanos.getAsLong();
  }

  /**
   * Starts a delivery after the earlier ones to the peer have ended; throws 429 at a limit.
   *
   * @param delivery receives the signal's sequence number
   */
  CompletionStage<Void> send(String peer, LongFunction<CompletionStage<Void>> delivery) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    CompletableFuture<Void> previous;
    long number;
    synchronized (this) {
      admit();
      number = ++sequence;
      previous = last.put(peer, ended);
    }
    return (previous == null ? CompletableFuture.<Void>completedFuture(null) : previous)
        .thenCompose(turn -> delivery.apply(number))
        .whenComplete(
            (done, failure) -> {
              synchronized (this) {
                pending--;
                last.remove(peer, ended);
              }
              ended.complete(null);
            });
  }

  private void admit() {
    long now = nanos.getAsLong();
    long aheadNanos = Math.max(0, dueNanos - now);
    if (aheadNanos >= BURST_NANOS) {
      throw new ProblemException(
          429,
          "a peer may send %d signals per second (kringle.webrtc.signals-per-second); retry later"
              .formatted(perSecond));
    }
    if (pending == MAX_PENDING) {
      throw new ProblemException(
          429, MAX_PENDING + " signals of this peer are still being delivered; retry later");
    }
    pending++;
    dueNanos = now + aheadNanos + SECOND_NANOS / perSecond;
  }
}
