package io.kringle.sim.fleet;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.node.spi.ApiFailures;
import io.kringle.sim.Figure;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Cancels some calls at a random moment. One whose cancellation succeeds fails with a kind that
 * denies any effect, so a checker reports an effect as a violation.
 */
public final class Cancellations {
  public static final Figure CANCELLED = Figure.total("cancelled", "calls that were cancelled");

  private static final double SHARE = 0.1;

  // The delays span orders of magnitude, so that they meet every phase of a call.
  private static final Duration MIN_DELAY = Duration.ofNanos(100);
  private static final Duration MAX_DELAY = Duration.ofSeconds(4);

  private Cancellations() {}

  /** Returns the outcome of a call, which may be cancelled unless the final checks have begun. */
  public static <T> CompletionStage<T> sometimes(
      RingContext context, Application node, KringleFuture<T> call) {
    if (context.haveFaultsEnded() || !context.random().chance(SHARE)) {
      return call;
    }
    CompletableFuture<T> stage = call.thenApply(value -> value).toCompletableFuture();
    context.after(
        context.random().between(MIN_DELAY, MAX_DELAY),
        () -> {
          if (node.isRunning() && stage.cancel(false)) {
            context.count(CANCELLED);
          }
        });
    return stage.exceptionallyCompose(thrown ->
        CompletableFuture.failedFuture(
            ApiFailures.cause(thrown) instanceof CancellationException cancelled
                ? new KringleException(KringleException.Kind.CLOSED, "cancelled", cancelled)
                : thrown));
  }

  /** Returns whether a failure stands for a successful cancellation. */
  public static boolean isCancellation(KringleException failure) {
    return failure.getCause() instanceof CancellationException;
  }
}
