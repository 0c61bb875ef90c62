package io.kringle.http;

import io.kringle.Kringle;
import io.kringle.http.route.BodyReader;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.RequestPath;
import io.kringle.http.route.Responses;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteContext;
import io.kringle.http.route.StreamSlots;
import io.kringle.http.server.HttpServer;
import io.kringle.http.server.RequestBody;
import io.kringle.http.server.RequestHandler;
import io.kringle.http.server.Response;
import io.kringle.spi.Frontend;
import io.kringle.spi.FrontendContext;
import io.kringle.spi.HttpSettings;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Checks each HTTP request and dispatches it to its route. Runs on the threads of the HTTP server,
 * and never blocks on the node's loop. Every error response is a problem document.
 */
final class HttpGateway implements RequestHandler {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

  /** The standard methods (RFC 9110, section 9.3, and RFC 5789). */
  private static final Set<HttpMethod> METHODS =
      Set.of(
          HttpMethod.GET,
          HttpMethod.HEAD,
          HttpMethod.PUT,
          HttpMethod.POST,
          HttpMethod.DELETE,
          HttpMethod.PATCH,
          HttpMethod.OPTIONS,
          HttpMethod.CONNECT,
          HttpMethod.TRACE);

  private final RouteContext context;
  private final RouteTable routes = new RouteTable(RouteTable.ROUTES);
  private final BrowserRules browsers;
  private final AccessCheck access;
  private final RequestTimer timer;

  private HttpGateway(
      FrontendContext frontend, HttpSettings settings, ServerLimits limits, Security security) {
    browsers = security.browsers();
    access = security.access();
    StreamSlots slots =
        new StreamSlots(settings.gateway().maxEventStreams(), limits.waitingBytes());
    context =
        new RouteContext(
            frontend, settings, limits.maxTimeout(), new BodyReader(limits.waitingBytes()), slots);
    MeterRegistry meters = frontend.node().meters();
    timer = new RequestTimer(meters, RouteTable.ROUTES);
    RouteTable.ROUTES.stream()
        .flatMap(route -> route.streamGauge().stream())
        .distinct()
        .forEach(gauge -> meters.gauge(gauge, slots, open -> open.count(gauge)));
  }

  static CompletionStage<Frontend.Server> start(FrontendContext context, HttpSettings settings) {
    Kringle node = context.node();
    InetSocketAddress at = new InetSocketAddress(settings.host(), settings.port());
    Security security;
    try {
      security = Security.of(context, settings, at);
    } catch (IllegalArgumentException invalid) {
      return CompletableFuture.failedFuture(cannotServe(settings, invalid));
    }
    ServerLimits limits = ServerLimits.of(settings.gateway(), settings.storeTimeout());
    HttpGateway gateway = new HttpGateway(context, settings, limits, security);
    return HttpServer.start(at, limits.ofConnections(), security.tls(), gateway)
        .handle(
            (server, failure) -> {
              if (failure != null) {
                throw new CompletionException(cannotServe(settings, failure));
              }
              node.meters().gauge("kringle.http.connections", server, HttpServer::openConnections);
              FunctionCounter.builder(
                      "kringle.http.connections.evicted", server, HttpServer::evictedConnections)
                  .register(node.meters());
              return new Server(gateway, server);
            });
  }

  private static IOException cannotServe(HttpSettings settings, Throwable failure) {
    Throwable cause = ProblemException.unwrap(failure);
    return new IOException(
        "cannot serve HTTP on %s:%d (--http, kringle.http): %s"
            .formatted(settings.host(), settings.port(), cause.getMessage()),
        cause);
  }

  private record Server(HttpGateway gateway, HttpServer server) implements Frontend.Server {
    @Override
    public String endpoint() {
      InetSocketAddress address = server.address();
      String host = address.getAddress().getHostAddress();
      return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    @Override
    public CompletionStage<Void> stop() {
      gateway.context.slots().shutDown();
      return server.stop(STOP_TIMEOUT);
    }
  }

  @Override
  public CompletionStage<Response> handle(
      HttpRequest head, RequestBody body, Executor thread, InetAddress from) {
    long begin = System.nanoTime();
    return Responses.catching(() -> route(head, body, thread, from))
        .exceptionally(Responses::failure)
        .thenApply(
            response -> {
              timer.record(head, response, System.nanoTime() - begin);
              return browsers.addHeaders(head, response);
            });
  }

  private CompletionStage<Response> route(
      HttpRequest head, RequestBody body, Executor thread, InetAddress from) {
    if (!METHODS.contains(head.method())) {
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
        request,
        admitted -> {
          admitted.query().requireOnly(route.parameters());
          if (route.isStream()) {
            BrowserRules.checkStream(head);
          }
          return route.handler().apply(admitted);
        });
  }

  @Override
  public boolean isProbe(HttpRequest head) {
    try {
      return routes.find(head.method(), RequestPath.parse(head.uri())).permission().isAnonymous();
    } catch (ProblemException noRoute) {
      return false;
    }
  }

  @Override
  public boolean hasResponseTimeout(HttpRequest head) {
    try {
      return !routes.find(head.method(), RequestPath.parse(head.uri())).isLongRunning();
    } catch (ProblemException noRoute) {
      return true;
    }
  }

  @Override
  public Response reject(int status, String reason) {
    return BrowserRules.harden(Responses.problem(status, reason));
  }

  @Override
  public Response timedOut(HttpRequest head) {
    return browsers.addHeaders(head, Responses.problem(504, "the node did not respond in time"));
  }
}
