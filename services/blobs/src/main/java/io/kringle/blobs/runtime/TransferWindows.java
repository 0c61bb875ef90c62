package io.kringle.blobs.runtime;

import io.kringle.KringleFuture;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Demand;
import io.kringle.node.spi.admission.Lane;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Queues blob uploads and downloads beyond a node's concurrency limit, before they cost a thread, a
 * file or a request. A transfer that is cancelled there, or has waited too long, does not begin.
 * Thread-safe.
 *
 * @param maxWait bounds the wait in a window
 */
record TransferWindows(CallQueue calls, Duration maxWait) {
  private static final Result<Boolean> FAILED =
      Result.failed(Failure.Kind.UNAVAILABLE, "the transfer has failed");

  /** Starts a transfer on the event loop. Once it has begun, only the transfer ends the result. */
  <T> KringleFuture<T> run(String name, Supplier<CompletionStage<T>> transfer) {
    CompletableFuture<T> result = new CompletableFuture<>();
    AtomicBoolean hasBegun = new AtomicBoolean();
    Demand demand = Demand.ofCall();
    // Like a slow handler, a long transfer is no sign of an overloaded ring.
    KringleFuture<Boolean> place =
        calls.ask(
            null,
            new Lane(name, null, maxWait, true),
            ApiFailures::of,
            demand,
            (stack, done) -> {
              hasBegun.set(true);
              var _ =
                  CompletableFuture.completedFuture(transfer)
                      .thenCompose(Supplier::get)
                      .whenComplete((value, failure) -> {
                        calls.enter(
                            stack, () -> done.accept(failure == null ? Result.ok(true) : FAILED));
                        if (failure == null) {
                          result.complete(value);
                        } else {
                          result.completeExceptionally(failure);
                        }
                      });
            });
    var _ =
        place
            .onLoop()
            .exceptionally(failure -> !hasBegun.get() && result.completeExceptionally(failure));
    return calls.expose(result, demand);
  }
}
