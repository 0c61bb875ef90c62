package io.kringle.leases.http;

import static io.kringle.http.model.Parameter.duration;
import static io.kringle.http.model.Parameter.text;
import static io.kringle.http.route.ProblemException.badRequest;

import io.kringle.DetachedLease;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.common.RequestKey;
import io.kringle.http.model.Parameter;
import io.kringle.http.route.IdempotencyKey;
import io.kringle.http.route.PercentEncoding;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.Responses;
import io.kringle.http.route.StreamSlots;
import io.kringle.http.server.Response;
import io.kringle.leases.KeyedAcquisitions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Serves an HTTP request for a lease, and withdraws it if the client disconnects first. */
final class Acquisition {
  static final List<Parameter> PARAMETERS =
      List.of(duration("ttl").required(), duration("wait"), text("holder"));

  private Acquisition() {}

  /** Acquires a named lease, or a resource of a pool. */
  interface Source {
    KringleFuture<DetachedLease> acquire(String holder, Duration ttl, Duration wait);
  }

  static CompletionStage<Response> serve(
      Request request, String name, boolean isPool, Source source) {
    Duration ttl =
        request
            .query()
            .duration("ttl")
            .orElseThrow(() -> badRequest("specify the time to live, such as ttl=10s"));
    Duration wait =
        request.query().duration("wait", Duration.ZERO, LeaseJson.MAX_WAIT).orElse(Duration.ZERO);
    String holder = request.query().text("holder").orElse(request.from().getHostAddress());
    Optional<RequestKey> key = IdempotencyKey.of(request, new byte[0]);
    Optional<StreamSlots.Slot> slot =
        wait.isZero()
            ? Optional.empty()
            : Optional.of(request.context().slots().takeForWaiting(request.caller()));
    CompletableFuture<DetachedLease> pending =
        key.map(once ->
                request
                    .node()
                    .feature(KeyedAcquisitions.class)
                    .acquire(name, isPool, holder, ttl, wait, once))
            .orElseGet(() -> source.acquire(holder, ttl, wait))
            .toCompletableFuture();
    slot.ifPresent(taken -> taken.onShutdown(() -> pending.cancel(false)));
    return whileConnected(request, pending)
        .whenComplete((lease, failure) -> slot.ifPresent(StreamSlots.Slot::release))
        .handle((granted, failure) -> failure == null ? created(granted) : denied(failure));
  }

  private static CompletionStage<DetachedLease> whileConnected(
      Request request, CompletableFuture<DetachedLease> pending) {
    CompletableFuture<Void> disconnected = request.body().disconnected().toCompletableFuture();
    var _ = disconnected.thenRun(() -> pending.cancel(false));
    // Disconnects are reported on the connection's thread, so none can come between the check below
    // and the response.
    return request
        .after(pending)
        .thenApply(lease -> {
          // With an idempotency key, the client may have got the lease through another node.
          if (disconnected.isDone() && IdempotencyKey.text(request).isEmpty()) {
            var unusedRelease = request.node().leases().release(lease.name(), lease.token());
            throw new CancellationException();
          }
          return lease;
        });
  }

  private static Response created(DetachedLease lease) {
    return Responses.json(201, lease)
        .header(
            "Location",
            LeasePaths.LEASES + "/" + PercentEncoding.encode(lease.name()) + "/" + lease.token());
  }

  private static Response denied(Throwable thrown) {
    Throwable cause = ProblemException.unwrap(thrown);
    if (cause instanceof CancellationException) {
      String detail =
          "the wait for the lease ended because the node is stopping or the client closed its"
              + " connection";
      return Responses.failure(new KringleException(KringleException.Kind.CLOSED, detail));
    }
    // Both are definite answers, whereas 502 and 504 would blame the ring.
    return cause instanceof KringleException failure
            && (failure.kind() == KringleException.Kind.TIMEOUT
                || failure.kind() == KringleException.Kind.REFUSED)
        ? new ProblemException(409, failure).response()
        : Responses.failure(cause);
  }
}
