package io.kringle.http;

import io.kringle.auth.AuthFailureLog;
import io.kringle.auth.Authenticator;
import io.kringle.common.DescriptorShares;
import io.kringle.common.HeapShares;
import io.kringle.common.io.ListenFailures;
import io.kringle.common.io.Logs;
import io.kringle.http.route.BodyReader;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.RouteContext;
import io.kringle.http.route.StreamSlots;
import io.kringle.http.server.ConnectionLimits;
import io.kringle.http.server.HttpServer;
import io.kringle.http.server.PemFiles;
import io.kringle.http.server.Tls;
import io.kringle.http.work.StreamRegistry;
import io.kringle.spi.Frontend;
import io.kringle.spi.FrontendContext;
import io.kringle.spi.GatewaySettings;
import io.kringle.spi.HttpSettings;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;

/** Assembles and starts the HTTP gateway of a node that has {@code kringle.http} set. */
public final class HttpFrontend implements Frontend {
  private static final Logger LOG = Logs.get(HttpFrontend.class);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration HEAD_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration MIN_IDLE = Duration.ofSeconds(60);

  /** Separates the timeouts of two layers, so that the inner one fires first. */
  private static final Duration MARGIN = Duration.ofSeconds(5);

  private static final int HEARTBEATS = 3;

  @Override
  public String name() {
    return HTTP;
  }

  @Override
  public CompletionStage<Optional<Server>> start(FrontendContext context) {
    if (context.http().isEmpty()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    HttpSettings settings = context.http().get();
    return CompletableFuture.completedFuture(settings)
        .thenCompose(same -> listen(context, settings))
        .handle((server, failure) -> {
          if (failure != null) {
            Throwable cause = ProblemException.unwrap(failure);
            throw new IllegalStateException(
                "cannot serve HTTP on %s:%d (--http, kringle.http): %s"
                    .formatted(settings.host(), settings.port(), ListenFailures.explain(cause)),
                cause);
          }
          return Optional.of(server);
        });
  }

  private static CompletionStage<Server> listen(FrontendContext context, HttpSettings settings) {
    GatewaySettings gateway = settings.gateway();
    InetSocketAddress at = new InetSocketAddress(settings.host(), settings.port());
    List<String> names = new ArrayList<>(gateway.allowedHosts());
    names.addAll(settings.names());
    Optional<Tls> tls =
        gateway
            .tls()
            .certificates()
            .map(chain -> new PemFiles(Path.of(chain), Path.of(gateway.tls().key().orElseThrow())))
            .map(files -> new Tls(files, names));
    BrowserRules browsers =
        new BrowserRules(
            new HostNames(at, names, () -> tls.map(Tls::hosts).orElse(List.of())),
            tls.isPresent() ? "https://" : "http://",
            gateway.allowedOrigins());
    ConnectionLimits limits = limits(gateway, settings.storeTimeout());
    AccessCheck access =
        new AccessCheck(
            authenticator(context, settings, at), AuthFailureLog.of(context), limits.connections());
    StreamSlots slots =
        new StreamSlots(
            maxEventStreams(gateway, limits.connections()), HeapShares.HTTP_EVENTS.bytes());
    RouteContext shared =
        new RouteContext(
            context,
            settings,
            limits.response().minus(MARGIN),
            new BodyReader(HeapShares.HTTP_BODIES.bytes()),
            slots);
    return HttpServer.start(at, limits, tls, new HttpGateway(shared, browsers, access))
        .thenApply(server -> {
          shared
              .links()
              .open(
                  new LinkedGateway(
                      StreamRegistry.of(shared),
                      tls.isPresent(),
                      settings.host(),
                      server.address()));
          return new Running(server, slots, StreamRegistry.of(shared), tls)
              .withMeters(context.node().meters());
        });
  }

  /**
   * Derives the limits of the server, which must never interrupt a request that the gateway allows.
   * So the idle timeout exceeds the heartbeat interval and any response time.
   */
  static ConnectionLimits limits(GatewaySettings gateway, Duration storeTimeout) {
    Duration work = Collections.max(List.of(storeTimeout, gateway.timeout()));
    Duration heartbeats = gateway.heartbeat().multipliedBy(HEARTBEATS);
    Duration request = work.plus(BodyReader.TIMEOUT).plus(MARGIN.multipliedBy(2));
    Duration idle = Collections.max(List.of(MIN_IDLE, heartbeats, request));
    return new ConnectionLimits(
        DescriptorShares.HTTP.fit(gateway.maxEventStreams() + gateway.reservedConnections()),
        HEAD_TIMEOUT,
        idle,
        BodyReader.TIMEOUT,
        idle.minus(MARGIN),
        HeapShares.HTTP_RESPONSES.bytes());
  }

  /** With fewer connections than the settings ask for, event streams keep their proportion. */
  static int maxEventStreams(GatewaySettings gateway, int connections) {
    long streams = gateway.maxEventStreams();
    return (int) (streams * connections / (streams + gateway.reservedConnections()));
  }

  private static Optional<Authenticator> authenticator(
      FrontendContext context, HttpSettings settings, InetSocketAddress at) {
    // An unresolved host counts as local: binding to it fails the start anyway.
    boolean isLocal = at.isUnresolved() || at.getAddress().isLoopbackAddress();
    Optional<String> access = settings.gateway().access();
    if (access.map("open"::equals).orElse(isLocal)) {
      return Optional.empty();
    }
    if (access.isEmpty() && context.data().isEmpty()) {
      throw new IllegalArgumentException(
          "remote clients need tokens, and creating the first token needs a data directory: set"
              + " kringle.data (--data DIR). Alternatively, set kringle.http-gateway.access to"
              + " tokens (accepts the ring's existing tokens) or to open (disables"
              + " authentication)");
    }
    if (!isLocal && settings.gateway().tls().certificates().isEmpty()) {
      LOG.warn(
          "HTTP on {} accepts tokens without TLS, so they can be intercepted. Set a certificate in"
              + " kringle.http-gateway.tls.",
          settings.host());
    }
    return Optional.of(Authenticator.of(context));
  }

  private record Running(
      HttpServer server, StreamSlots slots, StreamRegistry streams, Optional<Tls> tls)
      implements Server {
    Server withMeters(MeterRegistry meters) {
      meters.gauge("kringle.http.connections", server, HttpServer::openConnections);
      FunctionCounter.builder(
              "kringle.http.connections.evicted", server, HttpServer::evictedConnections)
          .register(meters);
      RouteTable.ROUTES.stream()
          .flatMap(route -> route.streamGauge().stream())
          .distinct()
          .forEach(gauge -> meters.gauge(gauge, slots, open -> open.count(gauge)));
      return this;
    }

    @Override
    public String endpoint() {
      String host = server.address().getAddress().getHostAddress();
      return (host.contains(":") ? "[" + host + "]" : host) + ":" + server.address().getPort();
    }

    @Override
    public Optional<String> reloadCertificate(List<X509Certificate> ringAuthorities) {
      return tls.flatMap(present -> present.reload(ringAuthorities));
    }

    @Override
    public void beginStop() {
      streams.retireWorkers();
    }

    @Override
    public CompletionStage<Void> stop() {
      slots.shutDown();
      return server.stop(STOP_TIMEOUT);
    }
  }
}
