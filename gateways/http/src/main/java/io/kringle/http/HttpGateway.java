package io.kringle.http;

import io.kringle.common.access.GatewayCallers;
import io.kringle.common.io.LoopbackPeer;
import io.kringle.http.route.IdempotencyKey;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.ReadWindow;
import io.kringle.http.route.Request;
import io.kringle.http.route.RequestPath;
import io.kringle.http.route.Responses;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteContext;
import io.kringle.http.server.RequestBody;
import io.kringle.http.server.RequestHandler;
import io.kringle.http.server.Response;
import io.kringle.spi.GatewaySettings;
import io.micrometer.observation.ObservationRegistry;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Checks each HTTP request and dispatches it to its route. Runs on the threads of the HTTP server,
 * and never blocks on the node's loop. Every error response is a problem document.
 */
final class HttpGateway implements RequestHandler {

  /** The standard methods (RFC 9110, section 9.3, and RFC 5789). */
  private static final Set<String> METHODS =
      Set.of("GET", "HEAD", "PUT", "POST", "DELETE", "PATCH", "OPTIONS", "CONNECT", "TRACE");

  private static final Set<String> PROBES = Set.of("/livez", "/readyz");

  /** The number of pages of one listing that are read at a time. Each may take megabytes. */
  private static final int CONCURRENT_PAGES = 4;

  /** Separate for each route, since a listing may wait for a part of the ring that is down. */
  private final Map<String, ReadWindow> listings = new ConcurrentHashMap<>();

  private final RouteContext context;
  private final RouteTable routes = new RouteTable(RouteTable.ROUTES);
  private final BrowserRules browsers;
  private final AccessCheck access;
  private final RequestTimer timer;
  private final RequestSpans spans;

  HttpGateway(RouteContext context, BrowserRules browsers, AccessCheck access) {
    this.context = context;
    this.browsers = browsers;
    this.access = access;
    timer = new RequestTimer(context.frontend().node().meters(), RouteTable.ROUTES);
    spans =
        new RequestSpans(
            context.frontend().shared(ObservationRegistry.class, () -> ObservationRegistry.NOOP));
  }

  @Override
  public CompletionStage<Response> handle(
      HttpRequest head, RequestBody body, Executor thread, InetAddress from) {
    long begin = System.nanoTime();
    return Responses.catching(() -> route(head, body, thread, from))
        .exceptionally(Responses::failure)
        .thenApply(response -> {
          timer.record(head, response, System.nanoTime() - begin);
          return browsers.addHeaders(head, response);
        });
  }

  private CompletionStage<Response> route(
      HttpRequest head, RequestBody body, Executor thread, InetAddress from) {
    if (!METHODS.contains(head.method().name())) {
      throw new ProblemException(501, "unknown HTTP method: " + head.method());
    }
    browsers.check(head);
    Optional<Response> preflight = BrowserRules.preflight(head);
    if (preflight.isPresent()) {
      return CompletableFuture.completedFuture(preflight.get());
    }
    Optional<String> expected = Optional.ofNullable(head.headers().get("Expect"));
    if (expected.filter(other -> !other.equalsIgnoreCase("100-continue")).isPresent()) {
      throw new ProblemException(417, "Expect supports only 100-continue");
    }
    Request request = Request.of(context, head, body, thread, from);
    Route route = routes.find(head.method(), request.path());
    return access.admit(
        route,
        request.withKeyInPath(route),
        admitted -> spans.observe(route, admitted, traced -> dispatch(route, traced)));
  }

  private CompletionStage<Response> dispatch(Route route, Request admitted) {
    admitted.query().requireOnly(route.parameters());
    IdempotencyKey.check(route, admitted);
    if (route.isStream()) {
      BrowserRules.checkStream(admitted.http());
    }
    return isListing(route)
        ? admitted.inWindow(
            listings.computeIfAbsent(route.id(), id -> new ReadWindow(CONCURRENT_PAGES)),
            1,
            () -> route.handler().apply(admitted))
        : admitted.whileConnected(() -> call(route, admitted));
  }

  private static CompletionStage<Response> call(Route route, Request request) {
    Supplier<CompletionStage<Response>> handler = () -> route.handler().apply(request);
    if (route.method().equals(HttpMethod.GET) || route.permission().isAnonymous()) {
      return handler.get();
    }
    Supplier<String> name = () -> route.path().variable(0, request.path());
    return switch (route.permission().scope()) {
      case NAME -> request.charging(route.path().segments().get(1) + "/" + name.get(), handler);
      case KEY -> request.charging(GatewayCallers.record(name.get()), handler);
      case TOPIC -> request.charging(GatewayCallers.topic(name.get()), handler);
      case QUERY, HANDLER, RING -> handler.get();
    };
  }

  private static boolean isListing(Route route) {
    return route.method().equals(HttpMethod.GET) && route.parameters().contains("after");
  }

  @Override
  public Optional<String> denial(InetSocketAddress local, InetSocketAddress remote) {
    GatewaySettings settings = context.settings().gateway();
    return settings.access().isEmpty()
            && access.isOpen()
            && !LoopbackPeer.of(local, remote).isAdmitted()
        ? Optional.of(
            "a node without tokens serves only the user that runs it: set"
                + " kringle.http-gateway.access to tokens, or to open for all users")
        : Optional.empty();
  }

  @Override
  public boolean isProbe(HttpRequest head) {
    return find(head).filter(route -> PROBES.contains(route.path().toString())).isPresent();
  }

  @Override
  public boolean hasResponseTimeout(HttpRequest head) {
    return find(head).filter(Route::isLongRunning).isEmpty();
  }

  private Optional<Route> find(HttpRequest head) {
    try {
      return Optional.of(routes.find(head.method(), RequestPath.parse(head.uri())));
    } catch (ProblemException noRoute) {
      return Optional.empty();
    }
  }

  @Override
  public Response reject(int status, String reason) {
    return BrowserRules.harden(
        status == 401
            ? AccessCheck.unauthorized(reason).response()
            : Responses.problem(status, reason));
  }

  @Override
  public Response timedOut(HttpRequest head) {
    return browsers.addHeaders(head, Responses.problem(504, "the node did not respond in time"));
  }
}
