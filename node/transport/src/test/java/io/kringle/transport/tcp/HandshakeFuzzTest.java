package io.kringle.transport.tcp;

import static io.kringle.transport.tcp.TestNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.OtherRing;
import io.kringle.transport.identity.Credentials;
import io.kringle.transport.identity.PeerAuthenticator;
import io.kringle.transport.identity.PeerAuthenticator.Mode;
import io.kringle.transport.identity.ProofOfWork;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.RingKey.Admission;
import io.kringle.transport.identity.SigningKey;
import io.kringle.transport.tcp.TestNode.Numbered;
import io.kringle.transport.tcp.handshake.Greeting;
import io.kringle.transport.tcp.handshake.Greeting.Hello;
import io.kringle.transport.tcp.handshake.Greeting.Refusal;
import io.kringle.transport.tcp.handshake.Handshake;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Sends every kind of handshake frame, intact and mutated, in both directions. The transport must
 * report none of the events that stop a node or make it leave its ring.
 *
 * <p>{@code -Dfuzz.mutations=100} mutates each frame that often; {@code -Dfuzz.seed=…} repeats a
 * run.
 */
@Tag("long")
class HandshakeFuzzTest {
  private static final long SEED = Long.getLong("fuzz.seed", System.nanoTime());
  private static final int MUTATIONS = Integer.getInteger("fuzz.mutations", 1);
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final int TIMEOUT_MILLIS = (int) TestNode.TIMEOUT.toMillis();
  private static final int HEADER = 7;
  private static final String TEXT = "text of a\nstranger";
  private static final RingKey RING = RingKey.create("test", Instant.EPOCH);

  private final SplittableRandom random = new SplittableRandom(SEED);
  private final EventLoopGroup loops = TcpTransport.eventLoops(1);
  private final List<TestNode> nodes = new ArrayList<>();
  private final Optional<PeerAuthenticator> plain = Optional.empty();
  private final Optional<PeerAuthenticator> selfSigned =
      Optional.of(identification(Mode.OPEN, Credentials.of(SigningKey.create())));

  enum State {
    JOINING,
    LONE,
    SETTLED
  }

  @AfterEach
  void stop() {
    nodes.forEach(TestNode::close);
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  @ParameterizedTest
  @EnumSource
  void fuzzedFramesOnInboundConnectionHaveNoEffect(State state) throws IOException {
    TestNode open = node(state, Mode.OPEN);
    TestNode secured = node(state, Mode.REQUIRE);
    Optional<PeerAuthenticator> member = Optional.of(admitted(Mode.REQUIRE));

    for (byte[] frame : frames(open)) {
      send(open, plain, frame);
    }
    for (byte[] frame : frames(secured)) {
      send(secured, plain, frame);
      send(secured, selfSigned, frame);
      send(secured, member, frame);
      assertThat(secured.stats().lastRefusal().orElse("")).doesNotContain("\n");
    }

    assertUnaffected(open);
    assertUnaffected(secured);
  }

  @ParameterizedTest
  @EnumSource
  void unauthenticatedFramesOnOutboundConnectionHaveNoEffect(State state) throws IOException {
    TestNode node = node(state, Mode.REQUIRE);

    for (byte[] frame : frames(node)) {
      respond(node, plain, frame);
      respond(node, selfSigned, frame);
    }

    assertUnaffected(node);
    assertThat(node.contactFailed)
        .isNotEmpty()
        .noneMatch(each -> each.reason().contains("stranger"));
  }

  @Test
  void preferModeIgnoresRefusalFromUnauthenticatedPeer() throws IOException {
    TestNode node = node(State.JOINING, Mode.PREFER);

    for (byte[] frame : frames(node)) {
      respond(node, selfSigned, frame);
    }

    assertUnaffected(node);
  }

  @Test
  void honoursRefusalFromAuthenticatedMember() throws IOException {
    TestNode node = node(State.JOINING, Mode.REQUIRE);

    respond(node, Optional.of(admitted(Mode.REQUIRE)), encode(new Greeting.InUse("a copy")));

    eventually(() -> node.doubles.equals(List.of("a copy")));
  }

  @Test
  void publicRingAcceptsDuplicateIdRefusalOnlyFromOriginalNode() throws IOException {
    PeerAuthenticator own = worked();
    TestNode node = start(own, Optional.empty());

    respond(node, Optional.of(worked()), encode(new Greeting.InUse("from another node")));
    respond(node, Optional.of(own), encode(new Greeting.InUse("from the original")));

    eventually(() -> node.doubles.contains("from the original"));
    assertThat(node.doubles).hasSize(1);
  }

  private void assertUnaffected(TestNode node) {
    TestNode member = start(admitted(Mode.PREFER), Optional.of(TestNode.RING));
    assertThat(member.send(node.self(), new Numbered(2))).isTrue();
    eventually(() -> node.numbers().contains(2));

    assertThat(node.doubles).as("seed %d", SEED).isEmpty();
    assertThat(node.contactRefused).as("seed %d", SEED).isEmpty();
    assertThat(node.cutOff).as("seed %d", SEED).isEmpty();
    assertThat(node.ownAddresses).as("seed %d", SEED).isEmpty();
  }

  private List<byte[]> frames(TestNode target) {
    Id other = Id.ofKey("other");
    List<Greeting> greetings =
        new ArrayList<>(
            List.of(
                new Refusal(false, TEXT),
                new Refusal(false, TransportContext.ITSELF),
                new Refusal(true, TEXT),
                new Refusal(true, Optional.of(new OtherRing(other, false)), TEXT),
                new Greeting.InUse(""),
                new Greeting.InUse(TEXT),
                new Greeting.Unreachable(true, TEXT)));
    for (boolean answer : List.of(false, true)) {
      greetings.add(hello(answer, target.self().id(), TestNode.RING, "127.0.0.1"));
      greetings.add(hello(answer, other, other, "127.0.0.1"));
      greetings.add(hello(answer, other, TestNode.RING, TEXT));
    }
    List<byte[]> frames = new ArrayList<>();
    for (Greeting greeting : greetings) {
      frames.add(encode(greeting));
      for (int i = 0; i < MUTATIONS; i++) {
        frames.add(mutate(encode(greeting)));
      }
    }
    return frames;
  }

  private static Hello hello(boolean answer, Id id, Id ring, String host) {
    long features = 3;
    return new Hello(
        answer,
        1,
        1,
        features,
        id,
        1,
        1,
        1,
        Optional.of(ring),
        Optional.empty(),
        new Endpoint(host, 1));
  }

  private static byte[] encode(Greeting greeting) {
    ByteBuf bytes = Unpooled.buffer();
    Handshake.write(bytes, greeting);
    return ByteBufUtil.getBytes(bytes);
  }

  /** Changes the kind, the size or one byte. */
  private byte[] mutate(byte[] frame) {
    ByteBuf bytes = Unpooled.wrappedBuffer(frame);
    switch (random.nextInt(3)) {
      case 0 -> bytes.setByte(Integer.BYTES, random.nextInt(9));
      case 1 -> {
        int length = random.nextInt(2 * frame.length);
        bytes = Unpooled.wrappedBuffer(Arrays.copyOf(frame, HEADER + length));
        bytes.setShort(HEADER - Short.BYTES, length);
      }
      default -> bytes.setByte(random.nextInt(frame.length), random.nextInt());
    }
    return ByteBufUtil.getBytes(bytes);
  }

  private static void send(TestNode node, Optional<PeerAuthenticator> tls, byte[] frame)
      throws IOException {
    try (Socket socket = new Socket(LOOPBACK, node.endpoint().port())) {
      exchange(socket, tls, true, frame);
    }
  }

  /** Uses a new port each time, since a node does not dial a refusing address again at once. */
  private static void respond(TestNode node, Optional<PeerAuthenticator> tls, byte[] frame)
      throws IOException {
    Optional<Socket> accepted = Optional.empty();
    while (accepted.isEmpty()) {
      accepted = dialledBy(node);
    }
    try (Socket socket = accepted.get()) {
      exchange(socket, tls, false, frame);
    }
  }

  /** Returns the node's connection; empty if the system reused a port that the node now skips. */
  private static Optional<Socket> dialledBy(TestNode node) throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK)) {
      Endpoint endpoint = new Endpoint("127.0.0.1", server.getLocalPort());
      node.contact(endpoint, new Numbered(1));
      server.setSoTimeout(100);
      Optional<Socket> accepted = Optional.empty();
      // The failure of the previous connection may be reported only now, so the endpoint matters.
      while (accepted.isEmpty()
          && node.contactFailed.stream().noneMatch(each -> each.endpoint().equals(endpoint))) {
        accepted = accept(server);
      }
      return accepted;
    }
  }

  private static Optional<Socket> accept(ServerSocket server) throws IOException {
    try {
      return Optional.of(server.accept());
    } catch (SocketTimeoutException notYet) {
      return Optional.empty();
    }
  }

  /** Sends a frame, and returns when the node has closed the connection. */
  private static void exchange(
      Socket socket, Optional<PeerAuthenticator> tls, boolean isClient, byte[] frame)
      throws IOException {
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.setTcpNoDelay(true);
    try {
      Socket stream = socket;
      if (tls.isPresent()) {
        SSLSocket encrypted =
            (SSLSocket) tls.get().tls().getSocketFactory().createSocket(socket, "node", 1, true);
        encrypted.setUseClientMode(isClient);
        stream = encrypted;
      }
      stream.getOutputStream().write(frame);
      stream.shutdownOutput();
      stream.getInputStream().readAllBytes();
    } catch (SocketException | SSLException closed) {
      // The node may close the connection before it has read everything.
    }
  }

  private TestNode node(State state, Mode mode) {
    Optional<Id> ring = Optional.of(TestNode.RING).filter(any -> state != State.JOINING);
    TestNode node = start(admitted(mode), ring);
    if (state == State.SETTLED) {
      assertThat(start(admitted(mode), ring).send(node.self(), new Numbered(1))).isTrue();
      eventually(() -> node.count.get() == 1);
    }
    return node;
  }

  private TestNode start(PeerAuthenticator own, Optional<Id> ring) {
    TcpIdentity identity = new TcpIdentity(own.credentials().id(), 1, Optional.empty(), own);
    TestNode node = TestNode.start(loops.next(), identity, ring);
    nodes.add(node);
    return node;
  }

  private static PeerAuthenticator admitted(Mode mode) {
    SigningKey key = SigningKey.create();
    Admission admission =
        Admission.of(
            SigningKey.publicKey(key.publicText()), Optional.empty(), "node", Duration.ofDays(1));
    return identification(
        mode, Credentials.admitted(key, RING.admit(admission, Instant.now()).pem()));
  }

  private static PeerAuthenticator worked() {
    return identification(
        Mode.PUBLIC, Credentials.withProofOfWork(SigningKey.create(), 1, new ProofOfWork(0)));
  }

  private static PeerAuthenticator identification(Mode mode, Credentials credentials) {
    return new PeerAuthenticator(mode, () -> credentials, InstantSource.system());
  }
}
