package io.kringle.grpc.runtime;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.kringle.Kringle;
import io.kringle.common.RequestKey;
import io.kringle.common.io.ConnectionFailures;
import io.kringle.common.io.Logs;
import io.kringle.grpc.Flood;
import io.kringle.grpc.FloodMesh;
import io.kringle.grpc.GrpcSettings;
import io.kringle.grpc.mesh.MeshAddress;
import io.kringle.grpc.mesh.MeshWorld;
import io.kringle.ring.Endpoint;
import java.io.IOException;
import java.net.SocketException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import peer2peer.node.ConnectRequest;
import peer2peer.node.FloodRequest;
import peer2peer.node.NodeGrpc;

/** Connects a flooding mesh to real peers and a real ring. Used only on the mesh's thread. */
final class GrpcWorld implements MeshWorld {
  private static final Logger LOG = Logs.get(GrpcWorld.class);
  private static final int MAX_RESPONSE_BYTES = 4 << 10;

  private final Kringle node;
  private final ChannelCredentials credentials;
  private final ClientInterceptor token;
  private final Executor loop;
  private final Random random = new Random();

  /** The channels to the neighbours, and to the addresses that the scan is dialling. */
  private final Map<MeshAddress, ManagedChannel> channels = new HashMap<>();

  /** Separate channels, because slow floods may take all the calls that a connection allows. */
  private final Map<MeshAddress, ManagedChannel> floodChannels = new HashMap<>();

  /** The keys of {@code channels} whose failure to connect has been logged. */
  private final Set<MeshAddress> warned = new HashSet<>();

  private ConnectRequest introduction = ConnectRequest.getDefaultInstance();

  GrpcWorld(Kringle node, MeshSecurity security, Executor loop) throws IOException {
    this.node = node;
    this.loop = loop;
    credentials = security.channelCredentials();
    token = MetadataUtils.newAttachHeadersInterceptor(security.callHeaders());
  }

  void advertise(Endpoint self) {
    introduction = ConnectRequest.newBuilder().setNeighbor(self.toString()).build();
  }

  @Override
  public long nanos() {
    return System.nanoTime();
  }

  @Override
  public Instant now() {
    return Instant.now();
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public void connect(MeshAddress peer, Consumer<Reply> done) {
    call(
        channels.computeIfAbsent(peer, this::open),
        GrpcSettings.HEALTH_INTERVAL,
        NodeGrpc.getConnectMethod(),
        introduction,
        response -> true,
        (reply, status) -> {
          // Addresses at which nothing listens are normal; other failures need the operator.
          if (status.getCode() != Status.Code.OK
              && !(status.getCause() instanceof SocketException)
              && status.getCode() != Status.Code.DEADLINE_EXCEEDED
              && channels.containsKey(peer)
              && warned.add(peer)) {
            Throwable cause = status.getCause();
            LOG.warn(
                "cannot connect to the peer {}: {}: {}",
                peer.name(),
                status.getCode(),
                (cause == null
                        ? Objects.requireNonNullElse(status.getDescription(), "see its log")
                        : ConnectionFailures.explain(cause))
                    .replaceAll("\\p{Cntrl}", " "));
          }
          // A peer that will not dial this node's address may still take its floods.
          done.accept(status.getCode() == Status.Code.PERMISSION_DENIED ? Reply.REJECTED : reply);
        });
  }

  @Override
  public void send(MeshAddress peer, Flood flood, Consumer<Reply> done) {
    FloodRequest.Builder request =
        FloodRequest.newBuilder()
            .setSource(flood.source())
            .setUid(flood.uid())
            .setMessage(flood.message());
    flood.ttl().ifPresent(request::setTtl);
    call(
        floodChannels.computeIfAbsent(peer, this::open),
        FLOOD_TIMEOUT,
        NodeGrpc.getFloodMethod(),
        request.build(),
        response -> response.getStatus(),
        (reply, status) -> done.accept(reply));
  }

  private <Q, R> void call(
      ManagedChannel channel,
      Duration limit,
      MethodDescriptor<Q, R> method,
      Q request,
      Predicate<R> isPositive,
      BiConsumer<Reply, Status> done) {
    Futures.addCallback(
        ClientCalls.futureUnaryCall(
            channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(limit)), request),
        new FutureCallback<R>() {
          @Override
          public void onSuccess(@Nullable R response) {
            boolean isOk = response != null && isPositive.test(response);
            done.accept(isOk ? Reply.OK : Reply.REJECTED, Status.OK);
          }

          @Override
          public void onFailure(Throwable failure) {
            Status status = Status.fromThrowable(failure);
            done.accept(replyOf(status), status);
          }
        },
        loop);
  }

  private static Reply replyOf(Status failure) {
    return switch (failure.getCode()) {
      case RESOURCE_EXHAUSTED -> Reply.BUSY;
      case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, UNAUTHENTICATED, PERMISSION_DENIED ->
          Reply.UNREACHABLE;
      default -> Reply.REJECTED;
    };
  }

  private ManagedChannel open(MeshAddress peer) {
    return NettyChannelBuilder.forAddress(peer.target().host(), peer.target().port(), credentials)
        .overrideAuthority(peer.name().toString())
        .proxyDetector(address -> null)
        .disableServiceConfigLookUp()
        .maxInboundMessageSize(MAX_RESPONSE_BYTES)
        // A NAT may silently forget a connection that carries no floods.
        .idleTimeout(1, TimeUnit.MINUTES)
        .directExecutor()
        .intercept(token)
        .build();
  }

  @Override
  public void disconnect(MeshAddress peer) {
    warned.remove(peer);
    shutDown(channels.remove(peer));
    shutDown(floodChannels.remove(peer));
  }

  private static void shutDown(@Nullable ManagedChannel channel) {
    if (channel != null) {
      channel.shutdownNow();
    }
  }

  @Override
  public void describeTopic(Consumer<Retained> done, Runnable failed) {
    node.topics()
        .describe(FloodMesh.TOPIC)
        .whenCompleteAsync(
            (topic, failure) -> {
              if (failure == null) {
                done.accept(
                    topic
                        .map(known -> new Retained(known.firstSequence(), known.lastSequence()))
                        .orElse(new Retained(1, 0)));
              } else {
                failed.run();
              }
            },
            loop);
  }

  @Override
  public void publish(Flood flood, Consumer<Boolean> done) {
    FloodMesh.of(node)
        .flood(flood)
        .whenCompleteAsync((result, failure) -> done.accept(isInTopic(failure)), loop);
  }

  /** The copies of a flood have one key, but may differ in their source or deadline. */
  private static boolean isInTopic(@Nullable Throwable failure) {
    return failure == null || String.valueOf(failure.getMessage()).contains(RequestKey.REUSED);
  }

  @Override
  public void report(String event) {
    LOG.info("{}", event);
  }

  void close() {
    List.copyOf(channels.keySet()).forEach(this::disconnect);
    List.copyOf(floodChannels.keySet()).forEach(this::disconnect);
  }
}
