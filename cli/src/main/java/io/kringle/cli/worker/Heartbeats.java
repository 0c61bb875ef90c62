package io.kringle.cli.worker;

import io.kringle.cli.client.NodeClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tells the node each second that the worker of a stream is alive. After 6 s without a heartbeat,
 * the node gives the stream's work to others. Thread-safe.
 */
final class Heartbeats {
  /** The stream is certain to be open for this long after an accepted heartbeat was sent. */
  private static final Duration LEASE = Duration.ofSeconds(5);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private static final Executor AFTER_A_SECOND =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

  private final NodeClient client;
  private final String path;
  private final CountDownLatch streamEnded;
  private final AtomicLong renewedAt = new AtomicLong(System.nanoTime());

  private Heartbeats(NodeClient client, String path, CountDownLatch streamEnded) {
    this.client = client;
    this.path = path;
    this.streamEnded = streamEnded;
  }

  /** Sends heartbeats for a stream that has just opened, until it ends. */
  static Heartbeats start(NodeClient client, String path, CountDownLatch streamEnded) {
    Heartbeats heartbeats = new Heartbeats(client, path, streamEnded);
    heartbeats.send();
    return heartbeats;
  }

  private void send() {
    if (streamEnded.getCount() > 0) {
      long sentAt = System.nanoTime();
      var _ =
          client
              .put(path)
              .exchangeAsync()
              .thenAccept(response -> {
                if (response.status() == 204) {
                  renewedAt.updateAndGet(known -> sentAt - known > 0 ? sentAt : known);
                }
              });
      AFTER_A_SECOND.execute(this::send);
    }
  }

  /**
   * Waits until the stream is known to have its work still, and returns false if it ends instead. A
   * process that was frozen reads work that others may have taken over since.
   */
  boolean awaitLease() throws InterruptedException {
    while (System.nanoTime() - renewedAt.get() > LEASE.toNanos()) {
      if (streamEnded.await(POLL_INTERVAL.toNanos(), TimeUnit.NANOSECONDS)) {
        return false;
      }
    }
    return true;
  }
}
