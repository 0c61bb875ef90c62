package io.kringle.http;

import io.kringle.Kringle;
import io.kringle.http.server.HttpServer;
import io.kringle.http.server.RequestBody;
import io.kringle.http.server.RequestHandler;
import io.kringle.http.server.Response;
import io.kringle.spi.Frontend;
import io.kringle.spi.FrontendContext;
import io.kringle.spi.HttpSettings;
import io.micrometer.core.instrument.FunctionCounter;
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
 * Answers the requests to a node. It runs on the threads of the HTTP server, and never waits for
 * the node's loop. Every error is answered with a problem document.
 */
final class HttpGateway implements RequestHandler {
  private static final Duration CLOSE_WITHIN = Duration.ofSeconds(2);

  /** The methods that HTTP has (RFC 9110, section 9.3, and RFC 5789). */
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

  private final Resources resources;
  private final Routes routes = new Routes(RouteTable.ROWS);
  private final BrowserRules browsers;
  private final AccessCheck access;
  private final RequestTimer timer;

  private HttpGateway(Kringle node, HttpSettings settings, ServerLimits limits, Security security) {
    browsers = security.browsers();
    access = security.access();
    BodyReader bodies =
        new BodyReader(settings.maxValueBytes(), new MemoryBudget(limits.waitingBytes()));
    resources = Resources.of(node, settings, limits, security.tokens(), bodies);
    timer = new RequestTimer(node.meters(), RouteTable.ROWS);
    node.meters().gauge("kringle.http.event.streams", resources.streams(), TopicStreams::count);
    node.meters().gauge("kringle.http.watch.streams", resources.watches(), WatchStreams::count);
    node.meters().gauge("kringle.http.work.streams", resources.work(), WorkStreams::count);
  }

  /** Starts serving a node, as {@link Frontend} promises. */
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
    HttpGateway gateway = new HttpGateway(node, settings, limits, security);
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
    Throwable cause = Problem.cause(failure);
    return new IOException(
        "cannot serve HTTP on %s:%d (--http, kringle.http): %s"
            .formatted(settings.host(), settings.port(), cause.getMessage()),
        cause);
  }

  /** A gateway that listens. */
  private record Server(HttpGateway gateway, HttpServer server) implements Frontend.Server {
    @Override
    public String endpoint() {
      InetSocketAddress address = server.address();
      String host = address.getAddress().getHostAddress();
      return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    @Override
    public CompletionStage<Void> stop() {
      gateway.resources.streams().close();
      gateway.resources.watches().close();
      gateway.resources.work().close();
      return server.stop(CLOSE_WITHIN);
    }
  }

  @Override
  public CompletionStage<Response> handle(
      HttpRequest head, RequestBody body, Executor thread, InetAddress from) {
    long begin = System.nanoTime();
    return Problem.caught(() -> route(head, body, thread, from))
        .exceptionally(Problem::response)
        .thenApply(
            answer -> {
              timer.record(head, answer, System.nanoTime() - begin);
              return browsers.addHeaders(head, answer);
            });
  }

  private CompletionStage<Response> route(
      HttpRequest head, RequestBody body, Executor thread, InetAddress from) {
    if (!METHODS.contains(head.method())) {
      throw new Problem.Refusal(501, "HTTP has no method " + head.method());
    }
    browsers.check(head);
    Optional<Response> preflight = BrowserRules.preflight(head);
    if (preflight.isPresent()) {
      return CompletableFuture.completedFuture(preflight.get());
    }
    Optional<String> expected = Optional.ofNullable(head.headers().get("Expect"));
    if (expected.filter(other -> !other.equalsIgnoreCase("100-continue")).isPresent()) {
      throw new Problem.Refusal(417, "the only expectation that this node meets is 100-continue");
    }
    Request request = Request.of(head, body, thread, from);
    Route route = routes.find(request.method(), request.path());
    return access.admit(route, request, admitted -> Routes.answer(route, resources, admitted));
  }

  @Override
  public boolean isProbe(HttpRequest head) {
    try {
      return routes.find(head.method(), RequestPath.parse(head.uri())).permission().isNothing();
    } catch (Problem.Refusal noRoute) {
      return false;
    }
  }

  @Override
  public boolean hasResponseTimeout(HttpRequest head) {
    try {
      return !routes.find(head.method(), RequestPath.parse(head.uri())).isLongRunning();
    } catch (Problem.Refusal noRoute) {
      return true;
    }
  }

  @Override
  public Response reject(int status, String reason) {
    return BrowserRules.harden(Problem.of(status, reason).response());
  }

  @Override
  public Response timedOut(HttpRequest head) {
    return browsers.addHeaders(head, Problem.of(504, "the node did not answer in time").response());
  }
}
