package io.kringle.webrtc;

import io.kringle.common.RateLimiter;
import io.kringle.http.route.ProblemException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * Limits the WebRTC signalling messages that one browser sends, and delivers those to the same peer
 * one at a time. A slow peer does not delay signals to others. Thread-safe.
 */
final class SignalOutbox {
  static final int MAX_PENDING = 32;

  private static final long BURST_SECONDS = 2;

  private final int perSecond;
  private final LongSupplier nanos;

  /** The last pending signal to each peer. Guarded by this, like the fields below. */
  private final Map<String, CompletableFuture<Void>> last = new HashMap<>();

  private int pending;
  private long sequence;

  private final RateLimiter rate;

  SignalOutbox(int perSecond, LongSupplier nanos) {
    this.perSecond = perSecond;
    this.nanos = nanos;
    rate = new RateLimiter(perSecond, BURST_SECONDS * perSecond);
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
        .whenComplete((done, failure) -> {
          synchronized (this) {
            pending--;
            last.remove(peer, ended);
          }
          ended.complete(null);
        });
  }

  private void admit() {
    if (pending == MAX_PENDING) {
      throw new ProblemException(
          429, MAX_PENDING + " signals of this peer are still being delivered; retry later");
    }
    if (!rate.tryTake(1, nanos.getAsLong())) {
      throw new ProblemException(
          429,
          "a peer may send %d signals per second (kringle.webrtc.signals-per-second); retry later"
              .formatted(perSecond));
    }
    pending++;
  }
}
