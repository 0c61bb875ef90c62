package io.kringle.blobs.runtime.net;

import io.kringle.blobs.BlobsConfig;
import io.kringle.blobs.messages.BlobId;
import io.kringle.codec.KryoCodec;
import io.kringle.codec.WireMessages;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Schema;
import io.kringle.transport.identity.AccessTokens;
import io.kringle.transport.identity.Credentials;
import io.kringle.transport.identity.PeerAuthenticator;
import io.kringle.transport.identity.PeerAuthenticator.Mode;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.SigningKey;
import io.kringle.transport.tcp.SideConnections;
import io.kringle.transport.tcp.TcpConfig;
import io.kringle.transport.tcp.TcpIdentity;
import io.kringle.transport.tcp.TcpTransport;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** A blob engine on a real transport, whose tracker is a list that the test controls. */
final class EngineNode implements Inbound, AccessTokens, BlobTracker {
  /** Ends a test that hangs; says nothing about speed. */
  static final Duration TIMEOUT = Duration.ofMinutes(2);

  final SideConnections sides = new SideConnections();
  final SwarmEngine engine;
  final Path directory;

  /** The names of the tokens that this node has denied a blob. It permits only "reader". */
  final Set<String> denied = ConcurrentHashMap.newKeySet();

  private final EventLoop loop;
  private final TcpTransport transport;
  private final List<Peer> tracker;
  private final Optional<String> token;

  EngineNode(
      EventLoop loop,
      Path directory,
      BlobsConfig config,
      List<Peer> tracker,
      Optional<RingKey> key) {
    this(loop, directory, config, tracker, key, Optional.empty());
  }

  /** Creates a client if there is a token, which is its own name. */
  EngineNode(
      EventLoop loop,
      Path directory,
      BlobsConfig config,
      List<Peer> tracker,
      Optional<RingKey> key,
      Optional<String> token) {
    this.tracker = tracker;
    this.token = token;
    this.loop = loop;
    this.directory = directory;
    SigningKey own = SigningKey.create();
    Credentials credentials =
        key.map(ring ->
                token.isPresent()
                    ? Credentials.ofClient(own, ring.certificatePem())
                    : admit(ring, own))
            .orElseGet(() -> Credentials.of(own));
    Mode mode = key.isPresent() ? Mode.REQUIRE : Mode.OPEN;
    PeerAuthenticator authenticator =
        new PeerAuthenticator(mode, () -> credentials, InstantSource.system());
    authenticator.useTokens(this);
    Schema schema = new Schema();
    WireMessages.register(schema);
    transport =
        await(
            TcpTransport.bind(
                loop,
                new TcpConfig(
                    new Endpoint("127.0.0.1", 0),
                    TcpConfig.Limits.DEFAULT,
                    TcpConfig.Timeouts.DEFAULT),
                new TcpIdentity(
                    key.isPresent() ? credentials.id() : Id.ofKey(directory.toString()),
                    1,
                    token.map(any -> Endpoint.ofClient(credentials.id())),
                    authenticator),
                () -> Optional.of(Id.ofKey("ring")),
                new KryoCodec(schema),
                this));
    await(CompletableFuture.runAsync(() -> sides.attach(transport), loop));
    engine = new SwarmEngine(config, this, sides, Optional.of(directory), 0);
  }

  private static Credentials admit(RingKey ring, SigningKey key) {
    RingKey.Admission admission =
        new RingKey.Admission(
            SigningKey.publicKey(key.publicText()),
            Optional.empty(),
            "node",
            Duration.ofDays(1),
            List.of(),
            List.of());
    return Credentials.admitted(key, ring.admit(admission, Instant.now()).pem());
  }

  static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  Peer self() {
    return transport.self();
  }

  long metric(String name) {
    MetricsSnapshot metrics = new MetricsSnapshot();
    engine.metrics(metrics);
    String full = "kringle.blobs." + name;
    return metrics.counters().getOrDefault(full, metrics.gauges().get(full)).longValue();
  }

  void close() {
    engine.close();
    await(CompletableFuture.supplyAsync(transport::close, loop).thenCompose(closed -> closed));
  }

  @Override
  public void received(Peer from, Message message) {}

  @Override
  public void unreachable(Peer peer, String reason) {}

  @Override
  public void contactFailed(Endpoint endpoint, String reason) {}

  @Override
  public CompletionStage<List<Peer>> announce(BlobId id, boolean isComplete) {
    return CompletableFuture.completedFuture(
        tracker.stream().filter(peer -> !peer.equals(self())).toList());
  }

  @Override
  public CompletionStage<Boolean> permitReading(Grant grant, BlobId id) {
    if (grant.name().equals("reader")) {
      return CompletableFuture.completedFuture(true);
    }
    denied.add(grant.name());
    return CompletableFuture.failedFuture(new IllegalStateException("denied"));
  }

  @Override
  public Optional<String> present(boolean toMember) {
    return token;
  }

  @Override
  public CompletionStage<Verdict> verify(String presented, Id client, InetAddress from) {
    Grant grant =
        new Grant(presented, presented, Set.of(Role.READ), Grant.ALL, Grant.ALL, Optional.empty());
    return CompletableFuture.completedFuture(new Verdict.Accepted(grant));
  }

  @Override
  public boolean isValid(Grant grant) {
    return true;
  }

  @Override
  public void rejected(String presented, String reason) {}
}
