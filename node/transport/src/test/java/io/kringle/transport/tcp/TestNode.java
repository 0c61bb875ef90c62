package io.kringle.transport.tcp;

import io.kringle.codec.KryoCodec;
import io.kringle.codec.WireMessages;
import io.kringle.common.Bytes;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Links;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Schema;
import io.kringle.transport.identity.Credentials;
import io.kringle.transport.identity.PeerAuthenticator;
import io.kringle.transport.identity.SigningKey;
import io.kringle.transport.nat.NatMessage;
import io.kringle.transport.nat.NatTraversal;
import io.kringle.transport.nat.NatWireNumbers;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.awaitility.Awaitility;

/** A transport that records what it receives. */
final class TestNode implements Inbound, AutoCloseable {
  /** Ends a test that hangs; says nothing about speed. */
  static final Duration TIMEOUT = Duration.ofMinutes(2);

  static final Id RING = Id.ofKey("ring");

  /** Refuses connections. The system never assigns this port, whereas it may reuse a closed one. */
  static final Endpoint NOWHERE = new Endpoint("127.0.0.1", 1);

  static final Endpoint ANY = new Endpoint("127.0.0.1", 0);

  record Numbered(int number) implements Message {}

  record Blob(Bytes bytes) implements Message {}

  record Secret(String text) implements Links.SecureMessage {}

  record Direct() implements Links.DirectMessage {}

  record Novelty(int number) implements Message {}

  /** Only ever travels within another message. */
  record Carried(int number) implements Message {}

  record Received(Peer from, Message message) {}

  record Lost(Peer peer, String reason) {}

  record Failed(Endpoint endpoint, String reason) {}

  record CutOff(Endpoint endpoint, boolean certain, String reason) {}

  final List<Received> received = new CopyOnWriteArrayList<>();
  final AtomicInteger count = new AtomicInteger();
  final List<Lost> unreachable = new CopyOnWriteArrayList<>();
  final List<Message> declined = new CopyOnWriteArrayList<>();
  final List<String> rejections = new CopyOnWriteArrayList<>();
  final List<Lost> tunnelFailed = new CopyOnWriteArrayList<>();
  final List<Failed> contactFailed = new CopyOnWriteArrayList<>();
  final List<Failed> contactRefused = new CopyOnWriteArrayList<>();
  final List<CutOff> cutOff = new CopyOnWriteArrayList<>();
  final List<String> doubles = new CopyOnWriteArrayList<>();
  final List<Endpoint> ownAddresses = new CopyOnWriteArrayList<>();
  final EventLoop loop;
  private final TcpTransport transport;

  /** Null unless the node traverses NATs. */
  NatTraversal nat;

  private boolean answering;
  private Optional<Id> ring;

  private TestNode(EventLoop loop, TcpConfig config, Id id, Optional<Id> ring, long incarnation) {
    this(loop, config, new TcpIdentity(id, incarnation, Optional.empty(), open()), ring);
  }

  private TestNode(EventLoop loop, TcpConfig config, TcpIdentity identity, Optional<Id> ring) {
    this.loop = loop;
    this.ring = ring;
    Schema schema = new Schema().add(1000, Numbered.class).add(1001, Blob.class);
    schema.addCarried(1003, Carried.class);
    WireMessages.register(schema.add(1004, Secret.class).add(1005, Direct.class));
    NatWireNumbers.register(schema);
    if (identity.incarnation() == NEWER) {
      schema.add(1002, Novelty.class);
    }
    this.transport =
        await(
            TcpTransport.bind(loop, config, identity, () -> this.ring, new KryoCodec(schema), this)
                .toCompletableFuture());
  }

  /** The incarnation of a node that knows one message more. */
  static final long NEWER = 99;

  static TestNode start(EventLoop loop, String name) {
    return start(loop, name, config());
  }

  static TestNode start(EventLoop loop, String name, TcpConfig config) {
    return new TestNode(loop, config, Id.ofKey(name), Optional.of(RING), 1);
  }

  static TestNode start(EventLoop loop, Id id, Optional<Id> ring, long incarnation) {
    return new TestNode(loop, config(), id, ring, incarnation);
  }

  /** A newcomer that says that it is to be reached at this address. */
  static TestNode newcomer(EventLoop loop, String name, Endpoint advertised) {
    TcpIdentity identity = new TcpIdentity(Id.ofKey(name), 1, Optional.of(advertised), open());
    return startPatient(loop, identity, Optional.empty());
  }

  static TestNode start(EventLoop loop, TcpConfig config, TcpIdentity identity) {
    return new TestNode(loop, config, identity, Optional.of(RING));
  }

  static TestNode start(EventLoop loop, TcpIdentity identity, Optional<Id> ring) {
    return new TestNode(loop, impatientOnceConnected(), identity, ring);
  }

  static TestNode startPatient(EventLoop loop, TcpIdentity identity, Optional<Id> ring) {
    return new TestNode(loop, patient(), identity, ring);
  }

  /** A node of the ring that shows what {@code identification} has. */
  static TestNode start(EventLoop loop, Id id, PeerAuthenticator identification) {
    return new TestNode(
        loop,
        impatientOnceConnected(),
        new TcpIdentity(id, 1, Optional.empty(), identification),
        Optional.of(RING));
  }

  static TcpConfig config() {
    return config(ANY);
  }

  /** The usual limits and timeouts. */
  static TcpConfig config(Endpoint listen) {
    return new TcpConfig(listen, TcpConfig.Limits.DEFAULT, TcpConfig.Timeouts.DEFAULT);
  }

  /** Neither encrypts nor asks; yet it accepts peers that do encrypt. */
  static PeerAuthenticator open() {
    return new PeerAuthenticator(
        PeerAuthenticator.Mode.OPEN,
        () -> Credentials.of(SigningKey.create()),
        InstantSource.system());
  }

  /** Timeouts short enough to wait for, and long enough for a peer on a busy machine. */
  static TcpConfig impatient() {
    return impatient(Duration.ofSeconds(1));
  }

  private static TcpConfig impatient(Duration untilConnected) {
    return new TcpConfig(
        ANY,
        TcpConfig.Limits.DEFAULT,
        new TcpConfig.Timeouts(
            untilConnected,
            untilConnected,
            Duration.ofMillis(500),
            Duration.ofSeconds(1),
            Duration.ofMillis(300),
            Duration.ofSeconds(3),
            Duration.ofSeconds(3),
            Duration.ofMinutes(1),
            Duration.ofSeconds(1)));
  }

  /** For tests that wait for no handshake to time out: the first of a JVM may take seconds. */
  static TcpConfig impatientOnceConnected() {
    return impatient(TIMEOUT);
  }

  /** For tests that wait for no timeout: none expires before the test counts as hung. */
  static TcpConfig patient() {
    TcpConfig.Timeouts usual = impatientOnceConnected().timeouts();
    return new TcpConfig(
        ANY,
        TcpConfig.Limits.DEFAULT,
        new TcpConfig.Timeouts(
            /* connect= */ TIMEOUT,
            /* handshake= */ TIMEOUT.multipliedBy(2),
            /* duplicateCheck= */ TIMEOUT,
            /* frame= */ TIMEOUT,
            usual.ping(),
            /* stalled= */ TIMEOUT,
            /* silence= */ TIMEOUT,
            /* idle= */ TIMEOUT,
            usual.close()));
  }

  /** Parts from others as soon as there is nothing to say for this long. */
  static TcpConfig taciturn(Duration idle) {
    TcpConfig.Timeouts usual = impatientOnceConnected().timeouts();
    return new TcpConfig(
        ANY,
        TcpConfig.Limits.DEFAULT,
        new TcpConfig.Timeouts(
            usual.connect(),
            usual.handshake(),
            usual.duplicateCheck(),
            usual.frame(),
            usual.ping(),
            usual.stalled(),
            usual.silence(),
            idle,
            usual.close()));
  }

  @Override
  public void received(Peer from, Message message) {
    if (nat != null && message instanceof NatMessage signal) {
      nat.received(from, signal);
      return;
    }
    received.add(new Received(from, message));
    count.incrementAndGet();
    if (answering) {
      transport.send(from, message);
    }
  }

  @Override
  public void unreachable(Peer peer, String reason) {
    unreachable.add(new Lost(peer, reason));
    if (nat != null) {
      nat.unreachable(peer, reason);
    }
  }

  @Override
  public void declined(Peer member, List<Message> unsent) {
    declined.addAll(unsent);
  }

  @Override
  public void connectionRejected(String remote, String reason) {
    rejections.add(reason);
  }

  @Override
  public void tunnelFailed(Peer peer, String reason) {
    tunnelFailed.add(new Lost(peer, reason));
  }

  @Override
  public void contactFailed(Endpoint endpoint, String reason) {
    contactFailed.add(new Failed(endpoint, reason));
  }

  @Override
  public void contactRefused(Endpoint endpoint, String reason) {
    contactRefused.add(new Failed(endpoint, reason));
  }

  @Override
  public void dialBackFailed(Endpoint endpoint, boolean certain, String reason) {
    cutOff.add(new CutOff(endpoint, certain, reason));
  }

  @Override
  public void duplicateDetected(String reason) {
    doubles.add(reason);
  }

  @Override
  public void contactIsSelf(Endpoint endpoint) {
    ownAddresses.add(endpoint);
    Inbound.super.contactIsSelf(endpoint);
  }

  /** Sends every message back from now on. */
  void answer() {
    on(transport -> answering = true);
  }

  /** Has connections to these reserved. */
  void keep(Peer... peers) {
    on(transport -> {
      transport.links().prefer(() -> List.of(peers), List::of);
      return true;
    });
  }

  <T> T on(Function<TcpTransport, T> step) {
    return await(CompletableFuture.supplyAsync(() -> step.apply(transport), loop));
  }

  /** Runs on the loop already. */
  void within(Consumer<TcpTransport> step) {
    step.accept(transport);
  }

  static void eventually(Callable<Boolean> condition) {
    Awaitility.with()
        .dontCatchUncaughtExceptions()
        .timeout(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(3))
        .until(condition);
  }

  static <T> T await(CompletableFuture<T> future) {
    return future.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  /** Has been of no ring, and is of this one from now on. */
  void enter(Id entered) {
    on(transport -> {
      ring = Optional.of(entered);
      transport.enteredRing();
      return true;
    });
  }

  boolean send(Peer to, Message message) {
    return on(transport -> transport.send(to, message));
  }

  void contact(Endpoint to, Message message) {
    on(transport -> {
      transport.contact(to, message);
      return true;
    });
  }

  void lookBack(Endpoint before) {
    on(transport -> {
      transport.probePreviousAddress(before);
      return true;
    });
  }

  Peer self() {
    return transport.self();
  }

  Endpoint endpoint() {
    return transport.listening();
  }

  TcpStats stats() {
    return on(TcpTransport::stats);
  }

  List<Integer> numbers() {
    return received.stream()
        .filter(each -> each.message() instanceof Numbered)
        .map(each -> ((Numbered) each.message()).number())
        .toList();
  }

  /** In order. */
  @Override
  public void close() {
    await(on(TcpTransport::close).toCompletableFuture());
  }
}
