package io.kringle.cli.leases;

import io.kringle.DetachedLease;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.client.NodeResponse;
import io.kringle.cli.process.NanoDeadlines;
import io.kringle.leases.http.LeasePaths;
import io.kringle.testkit.Pause;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Keeps renewing a lease of the CLI over HTTP, and computes when the holder must stop if renewals
 * fail. Thread-safe.
 *
 * <p>All deadlines count from the <em>sending</em> of the last successful renewal, which precedes
 * the moment at which the leader restarted the time to live. With a time to live of 10 s, the lease
 * is renewed after 2 s, work is asked to stop after 6.4 s and killed after 8.4 s, and the lease is
 * valid for 8.9 s.
 */
final class RenewedLease {
  /** Lets the holder of a long lease notice a revocation soon. */
  private static final Duration MAX_INTERVAL = Duration.ofSeconds(5);

  private static final Duration RETRY_DELAY = Duration.ofMillis(100);
  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(5);

  private final NodeClient nodes;
  private final DetachedLease granted;
  private final long ttlNanos;
  private final LongConsumer onRenewal;
  private final Thread renewer = new Thread(this::keepRenewing, "kringle-renew");

  /** In the past until the first renewal, because the lease may have followed a long wait. */
  private final AtomicLong killAt = new AtomicLong(System.nanoTime());

  private final CompletableFuture<Void> usable = new CompletableFuture<>();
  private final CompletableFuture<String> rejection = new CompletableFuture<>();
  private volatile String lastFailure = "no node responded";

  /** Creates the lease; {@code onRenewal} receives each new {@link #killAt} before it applies. */
  RenewedLease(NodeClient nodes, DetachedLease granted, Duration ttl, LongConsumer onRenewal) {
    this.nodes = nodes;
    this.granted = granted;
    this.ttlNanos = ttl.toNanos();
    this.onRenewal = onRenewal;
  }

  /** Starts the renewals. The result completes when the lease can be used. */
  CompletableFuture<Void> start() {
    renewer.setDaemon(true);
    renewer.start();
    return usable;
  }

  /** Returns when the work must be asked to stop, unless a renewal succeeds first. */
  long stopAt() {
    return killAt() - ttlNanos / 5;
  }

  /** Returns when the work must be killed, which is shortly before the validity ends. */
  long killAt() {
    return killAt.get();
  }

  /** Completes when the ring rejects a renewal. */
  CompletableFuture<String> rejection() {
    return rejection;
  }

  /** Returns why the work must stop, or empty if it may continue. */
  Optional<String> loss() {
    if (rejection.isDone()) {
      return Optional.of(rejection.join());
    }
    return NanoDeadlines.hasPassed(stopAt())
        ? Optional.of("the lease was not renewed in time: " + lastFailure)
        : Optional.empty();
  }

  private void keepRenewing() {
    long interval = Math.min(ttlNanos / 5, MAX_INTERVAL.toNanos());
    try {
      while (!rejection.isDone()) {
        long sentAt = System.nanoTime();
        CompletableFuture<Boolean> renewed = renew(sentAt);
        // A slow request is not cancelled: it still counts if it succeeds after all.
        if (NanoDeadlines.await(renewed, sentAt + interval / 2) && renewed.join()) {
          NanoDeadlines.await(rejection, sentAt + interval);
        } else {
          nodes.advance();
          Pause.of(RETRY_DELAY);
        }
      }
    } catch (InterruptedException released) {
      Thread.currentThread().interrupt();
    }
  }

  private CompletableFuture<Boolean> renew(long sentAt) {
    NodeRequest request =
        nodes
            .pinned()
            .post(LeasePaths.RENEW, granted.name(), fence())
            .param("ring", granted.ring());
    return request
        .exchangeAsync()
        .thenApply(response -> onResponse(response, sentAt))
        .exceptionally(failure -> {
          lastFailure = "the node at " + request.node() + " did not respond";
          return false;
        });
  }

  private boolean onResponse(NodeResponse response, long sentAt) {
    if (response.status() == 409) {
      rejection.complete(response.problem());
    }
    if (response.status() != 200) {
      lastFailure = response.problem();
      return false;
    }
    long validNanos = response.as(DetachedLease.class).validFor().toNanos();
    long deadline = sentAt + validNanos - ttlNanos / 20;
    onRenewal.accept(deadline);
    killAt.accumulateAndGet(deadline, NanoDeadlines::later);
    lastFailure = "no node responded, or this process was paused";
    if (!NanoDeadlines.hasPassed(stopAt())) {
      usable.complete(null);
    }
    return true;
  }

  /** Ends the renewals and releases the lease; returns false if no node confirmed that. */
  boolean release() throws InterruptedException {
    renewer.interrupt();
    renewer.join();
    for (int left = nodes.size(); left > 0; left--) {
      CompletableFuture<Boolean> released =
          nodes
              .pinned()
              .delete(LeasePaths.LEASE_BY_TOKEN, granted.name(), fence())
              .param("ring", granted.ring())
              .exchangeAsync()
              .handle((response, failure) ->
                  failure == null && (response.status() == 204 || response.status() == 409));
      if (NanoDeadlines.await(released, System.nanoTime() + RELEASE_TIMEOUT.toNanos())
          && released.join()) {
        return true;
      }
      nodes.advance();
    }
    return false;
  }

  private String fence() {
    return Long.toString(granted.token());
  }
}
