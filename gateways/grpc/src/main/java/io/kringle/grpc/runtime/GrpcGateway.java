package io.kringle.grpc.runtime;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.kringle.auth.AuthFailureLog;
import io.kringle.auth.Authenticator;
import io.kringle.common.io.Logs;
import io.kringle.grpc.Flood;
import io.kringle.grpc.GrpcSettings;
import io.kringle.grpc.mesh.Mesh;
import io.kringle.grpc.mesh.MeshAddress;
import io.kringle.grpc.mesh.MeshCounter;
import io.kringle.ring.Endpoint;
import io.kringle.spi.Frontend;
import io.kringle.spi.FrontendContext;
import io.kringle.spi.GatewaySettings;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import peer2peer.node.NodeGrpc;

/** A running gRPC gateway: the server, and the one thread that runs its {@link Mesh}. */
final class GrpcGateway implements Frontend.Server {
  private static final Duration TOKEN_CHECK_INTERVAL = Duration.ofSeconds(2);
  private static final Logger LOG = Logs.get(GrpcGateway.class);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
  private static final int SOCKET_THREADS = 2;
  private static final int MAX_CALLS_PER_CONNECTION = 64;
  private static final int MAX_REQUEST_BYTES = Flood.MAX_MESSAGE_BYTES + (4 << 10);

  private final MeshLoop loop = new MeshLoop();
  private final HealthStatusManager health = new HealthStatusManager();
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private final MeshService service;
  private final EventLoopGroup sockets;
  private final Server server;
  private final Endpoint endpoint;
  private final GrpcWorld world;
  private final Mesh mesh;
  private final TopicReader reader;
  private final NeighbourFile file;
  private volatile Mesh.Stats stats = new Mesh.Stats(0, 0, 0, Map.of());
  private boolean isStopping;
  private long stopByNanos;

  static Frontend.Server start(FrontendContext context, GrpcSettings settings) throws IOException {
    GrpcGateway gateway = new GrpcGateway(context, settings);
    gateway.register(context.node().meters());
    gateway.loop.execute(gateway::begin);
    return gateway;
  }

  // Justification: many clients still know only the deprecated version of reflection.
  @SuppressWarnings("deprecation")
  private GrpcGateway(FrontendContext context, GrpcSettings settings) throws IOException {
    Endpoint listen = Endpoint.parse(settings.listen().orElseThrow());
    MeshSecurity security = new MeshSecurity(settings);
    security.checkSettings(listen);
    world = new GrpcWorld(context.node(), security, loop);
    file = new NeighbourFile(context.data(), security::mayDial);
    service =
        new MeshService(
            security, authenticator(context, settings), AuthFailureLog.of(context), loop);
    String host =
        listen.isWildcard() && settings.advertise().isEmpty() ? ownHost(context) : listen.host();
    health.setStatus(NodeGrpc.SERVICE_NAME, ServingStatus.SERVING);
    ConnectionCap cap = new ConnectionCap(settings);
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(InetAddress.getByName(listen.host()), listen.port()),
                security.serverCredentials())
            .directExecutor()
            .addService(ServerInterceptors.intercept(service, service))
            .addService(health.getHealthService())
            .addService(ProtoReflectionServiceV1.newInstance())
            .addService(ProtoReflectionService.newInstance())
            .channelFactory(cap::newServerChannel)
            .addStreamTracerFactory(cap)
            .maxInboundMessageSize(MAX_REQUEST_BYTES)
            .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
            .maxRstFramesPerWindow(1000, 10)
            .handshakeTimeout(10, SECONDS)
            .maxConnectionIdle(60, SECONDS)
            .keepAliveTime(60, SECONDS);
    sockets =
        new MultiThreadIoEventLoopGroup(
            SOCKET_THREADS,
            new DefaultThreadFactory("kringle-mesh-io", true),
            NioIoHandler.newFactory());
    server = builder.bossEventLoopGroup(sockets).workerEventLoopGroup(sockets).build();
    try {
      server.start();
    } catch (IOException cannotBind) {
      closeSockets();
      throw cannotBind;
    }
    endpoint = new Endpoint(listen.host(), server.getPort());
    Endpoint self =
        settings.advertise().map(Endpoint::parse).orElse(new Endpoint(host, server.getPort()));
    world.advertise(self);
    mesh = new Mesh(MeshAddress.of(self), settings, world);
    reader = new TopicReader(context.node().topics(), mesh, loop);
    LOG.info("serving gRPC on {}, as the peer {}", endpoint, self);
  }

  private static Optional<Authenticator> authenticator(
      FrontendContext context, GrpcSettings settings) {
    Optional<String> access = context.settings(GatewaySettings.class).access();
    return settings.isSecured() || access.equals(Optional.of("tokens"))
        ? Optional.of(Authenticator.of(context))
        : Optional.empty();
  }

  private static String ownHost(FrontendContext context) throws IOException {
    Endpoint ring = Endpoint.parse(context.node().endpoint());
    return ring.isDialable() && !MeshSecurity.isLoopback(ring.host())
        ? ring.host()
        : InetAddress.getLocalHost().getHostAddress();
  }

  private void begin() {
    mesh.start(file.read());
    service.open(mesh);
    reader.subscribe();
    tick();
    checkTokens();
  }

  private void checkTokens() {
    loop.after(TOKEN_CHECK_INTERVAL, this::checkTokens);
    service.checkTokens();
  }

  private void tick() {
    // Scheduled first, so that an exception does not end the ticks.
    loop.after(Mesh.TICK, this::tick);
    mesh.tick();
    stats = mesh.stats();
    file.write(mesh.remembered());
    if (isStopping && (stats.queuedBytes() == 0 || System.nanoTime() - stopByNanos >= 0)) {
      close();
    }
  }

  private void register(MeterRegistry meters) {
    for (MeshCounter counter : MeshCounter.values()) {
      String name = "kringle.mesh.floods." + counter.name().toLowerCase(Locale.ROOT);
      FunctionCounter.builder(name, this, it -> it.stats.counters().getOrDefault(counter, 0L))
          .description(counter.help())
          .register(meters);
    }
    Gauge.builder("kringle.mesh.neighbours.connected", () -> stats.connected())
        .description("Neighbours in the mesh that respond")
        .register(meters);
    Gauge.builder("kringle.mesh.neighbours.dropped", () -> stats.dropped())
        .description("Neighbours in the mesh that are dropped, and retried with back-off")
        .register(meters);
    Gauge.builder("kringle.mesh.queued.bytes", () -> stats.queuedBytes())
        .description("The size of the floods that wait for neighbours or for the ring")
        .register(meters);
  }

  @Override
  public String endpoint() {
    return endpoint.toString();
  }

  /** Refuses new calls, and gives the accepted floods time to reach the ring and the neighbours. */
  @Override
  public CompletionStage<Void> stop() {
    loop.execute(() -> {
      if (!isStopping) {
        isStopping = true;
        stopByNanos = System.nanoTime() + STOP_TIMEOUT.toNanos();
        service.close();
        health.enterTerminalState();
        server.shutdown();
      }
    });
    return stopped;
  }

  private void close() {
    world.close();
    server.shutdownNow();
    try {
      server.awaitTermination(STOP_TIMEOUT.toMillis(), MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    closeSockets();
    loop.close();
    stopped.complete(null);
  }

  private void closeSockets() {
    var _ = sockets.shutdownGracefully(0, STOP_TIMEOUT.toMillis(), MILLISECONDS);
  }
}
