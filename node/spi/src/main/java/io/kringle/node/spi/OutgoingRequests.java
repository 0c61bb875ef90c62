package io.kringle.node.spi;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.Result;
import io.kringle.node.spi.admission.InFlightRequests;
import io.kringle.node.spi.admission.Lane;
import io.kringle.node.spi.observe.ApiOperation;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Passes service calls and entity commands from the application's threads to the event loop. A
 * request counts against its receiver's share of the node's calls, and delays a graceful stop,
 * until it ends. Cancelling its future withdraws it. Thread-safe.
 */
public final class OutgoingRequests {
  /** How long a caller should wait after a rejection. */
  public static final Duration RETRY_AFTER = Duration.ofMillis(100);

  private final CallQueue calls;
  private final String what;
  private final FairShare share;
  private final InFlightRequests inFlight = new InFlightRequests();

  /** Limits the requests to a number of bytes; a rejection names them as {@code what}. */
  public OutgoingRequests(CallQueue calls, long maxBytes, String what) {
    this.calls = calls;
    this.what = what;
    share = new FairShare(calls.limit(), maxBytes);
  }

  /** The size and receiver of a request; a {@code key} gets only a part of its name's share. */
  public record Charge(String name, Optional<String> key, int bytes) {}

  /** Sends a request in a step of the node. */
  public interface Sender<T> {
    /** Returns what withdraws the request in a later step. */
    Runnable send(ProtocolStack stack, Consumer<Result<T>> done);
  }

  /** Like {@link CallQueue#ask}, but fails with {@code OVERLOADED} beyond the receiver's share. */
  public <T> KringleFuture<T> send(
      ApiOperation operation,
      Lane lane,
      Charge charge,
      Function<Failure, KringleException> exception,
      Sender<T> sender) {
    String name = charge.name();
    String key = charge.key().orElse(null);
    if (!(key == null
        ? share.tryTake(name, charge.bytes())
        : share.tryTake(name, key, charge.bytes()))) {
      String usage = key == null ? share.describe(name) : share.describe(name, key);
      return calls.failed(
          KringleException.overloaded(
              "this node has sent too many " + what + ": " + usage, RETRY_AFTER));
    }
    boolean isCounted = inFlight.tryBegin();
    CompletableFuture<Boolean> isCancelled = new CompletableFuture<>();
    KringleFuture<T> result =
        calls.ask(
            operation,
            lane,
            exception,
            (stack, done) -> {
              Runnable withdraw = sender.send(stack, done);
              var _ =
                  isCancelled.thenAccept(is -> {
                    if (is) {
                      calls.enter(stack, withdraw);
                    }
                  });
            });
    calls.whenCancelled(result, () -> isCancelled.complete(true));
    var _ =
        result
            .onLoop()
            .whenComplete((value, failure) -> {
              // A request that has ended is not withdrawn. A cancel() would cost a stack trace.
              isCancelled.complete(false);
              end(charge, isCounted);
            });
    return result;
  }

  private void end(Charge charge, boolean isCounted) {
    charge
        .key()
        .ifPresentOrElse(
            key -> share.release(charge.name(), key, charge.bytes()),
            () -> share.release(charge.name(), charge.bytes()));
    if (isCounted) {
      inFlight.end();
    }
  }

  /** Completes when the requests that were sent so far have ended. */
  public CompletionStage<Void> drain() {
    return inFlight.stop();
  }
}
