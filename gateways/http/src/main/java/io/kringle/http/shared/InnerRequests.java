package io.kringle.http.shared;

import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.ProblemException.validated;

import io.kringle.common.HeapShares;
import io.kringle.common.access.Role;
import io.kringle.http.RouteTable;
import io.kringle.http.route.Request;
import io.kringle.http.route.Responses;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteContext;
import io.kringle.http.route.StreamSlots;
import io.kringle.http.server.Permit;
import io.kringle.http.server.RequestBody;
import io.kringle.http.server.Response;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Opens the streams that a connection carries, with the routes that would open each by itself and
 * with the token of that connection. They need no connection, so they have slots of their own.
 */
final class InnerRequests {
  /** The heap that a node must have for each. */
  private static final int HEAP_PER_STREAM = 32 << 10;

  private static final int MAX_TARGET_LENGTH = 16 << 10;

  private final RouteTable routes = new RouteTable(RouteTable.ROUTES);
  private final StreamSlots slots =
      new StreamSlots(
          (int) Math.min(Integer.MAX_VALUE, HeapShares.maxHeapBytes() / HEAP_PER_STREAM),
          HeapShares.HTTP_EVENTS.bytes());

  static boolean canShare(Route route) {
    return route.isStream()
        && route.permission().roles().contains(Role.READ)
        && !route.id().equals(SharedStreamRoutes.OPEN);
  }

  /** Returns the response, which is a stream or a problem. It never fails. */
  CompletionStage<Response> open(Request outer, String target, Optional<String> lastEventId) {
    return Responses.catching(() -> dispatch(outer, target, lastEventId))
        .exceptionally(Responses::failure);
  }

  private CompletionStage<Response> dispatch(
      Request outer, String target, Optional<String> lastEventId) {
    if (target.length() > MAX_TARGET_LENGTH) {
      throw badRequest("the path and the query have over " + MAX_TARGET_LENGTH + " characters");
    }
    RouteContext shared = outer.context();
    RouteContext context =
        new RouteContext(
            shared.frontend(), shared.settings(), shared.maxTimeout(), shared.bodies(), slots);
    HttpRequest head = validated(() -> head(outer, target, lastEventId));
    Request request =
        Request.of(context, head, new NoBody(), outer.thread(), outer.from())
            .withCaller(outer.caller());
    Route route = routes.find(HttpMethod.GET, request.path());
    if (!canShare(route)) {
      throw badRequest("only subscriptions and watches can share a connection");
    }
    route.permission().check(request, route.path());
    request.query().requireOnly(route.parameters());
    return route.handler().apply(request);
  }

  private static HttpRequest head(Request outer, String target, Optional<String> lastEventId) {
    HttpRequest head = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, target);
    lastEventId.ifPresent(id -> head.headers().set("Last-Event-ID", id));
    outer.header("Kringle-Program").ifPresent(name -> head.headers().set("Kringle-Program", name));
    return head;
  }

  /** The outer request has the permit, and closes its streams if the client disconnects. */
  private static final class NoBody implements RequestBody {
    @Override
    public OptionalLong length() {
      return OptionalLong.of(0);
    }

    @Override
    public CompletionStage<Void> read(Reader reader) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void hold() {}

    @Override
    public void release() {}

    @Override
    public CompletionStage<Void> disconnected() {
      return new CompletableFuture<>();
    }

    @Override
    public void require(Permit permit) {}
  }
}
