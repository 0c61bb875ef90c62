package io.kringle.transport.tcp;

import static io.kringle.transport.tcp.TestNode.await;
import static io.kringle.transport.tcp.TestNode.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.transport.identity.Credentials;
import io.kringle.transport.identity.PeerAuthenticator;
import io.kringle.transport.identity.PeerAuthenticator.Mode;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.RingKey.Admission;
import io.kringle.transport.identity.SigningKey;
import io.kringle.transport.tcp.TestNode.Numbered;
import io.kringle.transport.tcp.handshake.Greeting;
import io.kringle.transport.tcp.handshake.Greeting.Hello;
import io.kringle.transport.tcp.handshake.Handshake;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Side connections reach only admitted nodes of the same ring, on the feature's event loop. */
@Tag("integration")
class SideConnectionsTest {
  private final EventLoopGroup loops = TcpTransport.eventLoops(2);
  private final EventLoopGroup featureLoop = TcpTransport.eventLoops(1);
  private final RingKey ringKey = RingKey.create("test", Instant.now());
  private final List<TestNode> nodes = new ArrayList<>();

  /** A feature that sends its name on each connection, and records what it receives. */
  private final class Feature {
    final SideConnections sides = new SideConnections();
    final SideProtocol protocol = new SideProtocol("test", 3, 2, featureLoop::next, this::accept);
    final List<Peer> accepted = new CopyOnWriteArrayList<>();

    @SuppressWarnings("JdkObsolete") // Justification: two threads use it.
    final StringBuffer received = new StringBuffer();

    final String name;
    TestNode node;

    Feature(String name, TestNode node) {
      this.name = name;
      sides.register(protocol);
      attach(node);
    }

    void attach(TestNode instance) {
      node = instance;
      nodes.add(instance);
      instance.on(transport -> {
        sides.attach(transport);
        return true;
      });
    }

    private ChannelHandler accept(Peer from) {
      accepted.add(from);
      return handler();
    }

    private ChannelHandler handler() {
      return new SimpleChannelInboundHandler<ByteBuf>() {
        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
          var _ = ctx.writeAndFlush(Unpooled.copiedBuffer(name, UTF_8));
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, ByteBuf bytes) {
          received.append(featureLoop.next().inEventLoop() ? bytes.toString(UTF_8) : "wrong loop");
        }
      };
    }

    Channel dial(Feature other) {
      return await(sides.dial(protocol, other.node.self(), handler()).toCompletableFuture());
    }
  }

  @AfterEach
  void stop() {
    nodes.forEach(TestNode::close);
    for (EventLoopGroup group : List.of(loops, featureLoop)) {
      group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
  }

  private Feature open(String name) {
    return new Feature(name, startNode(Id.ofKey(name), TestNode.open()));
  }

  private PeerAuthenticator admit(RingKey by, SigningKey key) {
    Admission admission =
        new Admission(
            SigningKey.publicKey(key.publicText()),
            Optional.empty(),
            "node",
            Duration.ofDays(1),
            List.of(),
            List.of());
    Credentials credentials = Credentials.admitted(key, by.admit(admission, Instant.now()).pem());
    return new PeerAuthenticator(Mode.REQUIRE, () -> credentials, InstantSource.system());
  }

  private Feature secure(String name, PeerAuthenticator identity) {
    return new Feature(name, startNode(identity.credentials().id(), identity));
  }

  private TestNode startNode(Id id, PeerAuthenticator authenticator) {
    TcpIdentity identity = new TcpIdentity(id, 1, Optional.empty(), authenticator);
    return TestNode.start(loops.next(), TestNode.patient(), identity);
  }

  private Feature member(String name) {
    return secure(name, admit(ringKey, SigningKey.create()));
  }

  private static void assertRefused(Feature from, Feature to, String reason) {
    int before = to.accepted.size();
    assertThatThrownBy(() -> from.dial(to))
        .cause()
        .isInstanceOf(IOException.class)
        .hasMessageContaining(reason);
    assertThat(to.accepted).hasSize(before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void bothSidesExchangeBytesBesideTheRingsConnection(boolean tls) {
    Feature a = tls ? member("a") : open("a");
    Feature b = tls ? member("b") : open("b");
    assertThat(a.node.send(b.node.self(), new Numbered(1))).isTrue();

    Channel channel = a.dial(b);
    String large = "x".repeat(1 << 20);
    var _ = channel.writeAndFlush(Unpooled.copiedBuffer(large, UTF_8));

    eventually(() -> b.received.length() > large.length() && a.received.length() > 0);
    assertThat(a.received).hasToString("b");
    assertThat(b.received).hasToString("a" + large);
    assertThat(b.accepted).containsExactly(a.node.self());
    assertThat(Encryption.isOn(channel)).isEqualTo(tls);
    channel.close().syncUninterruptibly();
    assertThat(a.node.send(b.node.self(), new Numbered(2))).isTrue();
    eventually(() -> b.node.numbers().equals(List.of(1, 2)));
    assertThat(b.node.stats().connections()).isOne();
    assertThat(b.node.unreachable).isEmpty();
  }

  @Test
  void bytesThatArriveWithTheGreetingAreKept() throws IOException {
    Feature b = open("b");
    Optional<Id> ring = Optional.of(TestNode.RING);
    Hello hello =
        new Hello(
            false, 1, 1, 0, Id.ofKey("a"), 1, 1, 0, ring, Optional.empty(), b.node.endpoint());
    ByteBuf bytes = Unpooled.buffer();
    Handshake.write(bytes, new Greeting.SideHello(hello, "test"));
    bytes.writeCharSequence("early", UTF_8);

    try (Socket socket = new Socket(b.node.endpoint().host(), b.node.endpoint().port())) {
      socket.getOutputStream().write(ByteBufUtil.getBytes(bytes));

      eventually(() -> b.received.toString().equals("early"));
    }
  }

  @Test
  void refusesPeersWithoutRingCertificate() {
    Feature member = member("member");
    RingKey otherKey = RingKey.create("other", Instant.now());

    assertRefused(open("plain"), member, "without a certificate");
    assertRefused(secure("foreign", admit(otherKey, SigningKey.create())), member, "");
  }

  @Test
  void nodesOfAnotherRingOrOfNoneAreRefused() {
    Feature b = open("b");
    Optional<Id> other = Optional.of(Id.ofKey("other"));

    assertRefused(
        new Feature("c", TestNode.start(loops.next(), Id.ofKey("c"), other, 1)),
        b,
        "ring id mismatch");
    assertRefused(
        new Feature("d", TestNode.start(loops.next(), Id.ofKey("d"), Optional.empty(), 1)),
        b,
        "joined the ring");
  }

  @Test
  void anUnregisteredProtocolIsRefused() {
    Feature b = open("b");
    b.sides.unregister(b.protocol);

    assertRefused(open("a"), b, "does not serve side connections of 'test'");
  }

  @Test
  void connectionsAreLimitedPerPeerAndPerNode() {
    Feature a = open("a");
    Feature b = open("b");
    Feature c = open("c");
    Channel first = a.dial(b);
    b.dial(a);
    eventually(() -> b.accepted.size() == 1);
    assertRefused(a, b, "limit of 2 'test' connections per peer");
    c.dial(b);
    eventually(() -> b.accepted.size() == 2);
    assertRefused(c, b, "limit of 3 'test' connections per node");

    first.close().syncUninterruptibly();

    eventually(() ->
        await(
            c.sides
                .dial(c.protocol, b.node.self(), c.handler())
                .handle((channel, refused) -> refused == null)
                .toCompletableFuture()));
  }

  @Test
  void aRevocationClosesTheConnection() {
    SigningKey stolen = SigningKey.create();
    Feature thief = secure("thief", admit(ringKey, stolen));
    PeerAuthenticator identity = admit(ringKey, SigningKey.create());
    Feature b = secure("b", identity);
    Channel channel = thief.dial(b);
    eventually(() -> b.accepted.size() == 1);

    identity.revoke(
        List.of(ringKey.revoke(SigningKey.publicKey(stolen.publicText()), Instant.now())));

    eventually(() -> !channel.isOpen());
    assertRefused(thief, b, "was revoked");
  }

  @Test
  void aRestartClosesConnectionsAndKeepsTheRegistration() {
    Feature a = open("a");
    Feature b = open("b");
    Channel before = a.dial(b);
    eventually(() -> b.accepted.size() == 1);

    b.node.close();
    eventually(() -> !before.isOpen());
    assertRefused(b, a, "shutting down");
    assertRefused(a, b, "connection refused");
    b.attach(TestNode.start(loops.next(), "b"));

    assertThat(a.dial(b).isActive()).isTrue();
    assertThat(b.dial(a).isActive()).isTrue();
  }
}
