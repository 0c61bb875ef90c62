package io.kringle.transport.tcp;

import static io.kringle.transport.tcp.TestNode.await;
import static io.kringle.transport.tcp.TestNode.eventually;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.PathKind;
import io.kringle.ring.Peer;
import io.kringle.transport.tcp.TestNode.Blob;
import io.kringle.transport.tcp.TestNode.Numbered;
import io.kringle.transport.tcp.TestNode.Secret;
import io.kringle.transport.tcp.path.Preamble;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes without an address reach each other through a relay, and then directly. */
@Tag("long")
class TraversalTest {
  private static final String TEXT = "for the other end only";

  private final List<AutoCloseable> open = new ArrayList<>();
  private EventLoopGroup loops = TcpTransport.eventLoops(2);
  private Tap tap;
  private TraversingNode relay;

  @AfterEach
  void stop() throws Exception {
    try {
      for (AutoCloseable each : open) {
        each.close();
      }
    } finally {
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
  }

  private void startRelay() throws IOException {
    tap = new Tap();
    relay = new TraversingNode(loops.next(), id -> tap.endpoint(), List.of());
    tap.forwardTo(relay.node.endpoint());
    open.addAll(List.of(tap, relay.node));
  }

  private TraversingNode client() {
    return client(TestNode.TIMEOUT);
  }

  private TraversingNode client(Duration pathTimeout) {
    TraversingNode client =
        new TraversingNode(loops.next(), Endpoint::ofClient, List.of(relay.self()), pathTimeout);
    open.add(client.node);
    eventually(() -> client.node.on(any -> !client.nat.relays().isEmpty()));
    return client;
  }

  @Test
  void aRelaySeesOnlyCiphertextEvenInAnOpenRing() throws IOException {
    startRelay();
    TraversingNode a = client();
    TraversingNode b = client();
    Blob blob = new Blob(Bytes.utf8(TEXT));

    a.node.send(b.self(), blob);
    eventually(() -> b.has(blob));

    assertThat(a.pathTo(b)).contains(PathKind.RELAYED);
    assertThat(b.pathTo(a)).contains(PathKind.RELAYED);
    assertThat(tap.seen()).doesNotContain(TEXT);
    a.node.send(relay.self(), blob);
    eventually(() -> relay.has(blob));
    assertThat(tap.seen()).contains(TEXT);
    eventually(
        () -> a.node.on(t -> t.links().to(b.self().id()).flatMap(l -> l.roundTrip())).isPresent());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPunchReplacesTheCircuitWithoutReordering(boolean nio) throws IOException {
    if (nio) {
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
      loops = Sockets.eventLoops(false, 2, Executors.defaultThreadFactory());
    }
    startRelay();
    TraversingNode a = client();
    TraversingNode b = client();
    a.node.send(b.self(), new Numbered(0));
    eventually(() -> b.node.numbers().size() == 1);
    // The relay's rate keeps these in the circuit while the punch succeeds.
    a.releasePunches();
    b.releasePunches();
    Blob ballast = new Blob(Bytes.of(new byte[100_000]));
    int[] sent = {1};
    eventually(() -> {
      boolean isDone = a.pathTo(b).equals(Optional.of(PathKind.PUNCHED));
      if (a.node.stats().queuedBytes() < 1_000_000) {
        a.node.send(b.self(), ballast);
      }
      assertThat(a.node.send(b.self(), new Numbered(sent[0]++))).isTrue();
      return isDone;
    });

    eventually(() -> b.node.numbers().size() == sent[0]);
    assertThat(b.node.numbers()).isEqualTo(IntStream.range(0, sent[0]).boxed().toList());
    assertThat(b.pathTo(a)).contains(PathKind.PUNCHED);
    assertThat(a.node.on(t -> t.links().to(b.self().id())).orElseThrow().addresses())
        .containsExactly(b.node.endpoint());
    eventually(() -> relay.node.on(any -> relay.nat.stats().circuits()) == 0);
  }

  @Test
  void aSilentPathIsReportedAndReplaced() throws IOException {
    startRelay();
    TraversingNode a = client(Duration.ofSeconds(1));
    TraversingNode b = client(Duration.ofSeconds(1));
    eventually(() -> a.node.send(b.self(), new Numbered(0)) && b.node.numbers().contains(0));

    tap.silence();

    eventually(() -> a.node.unreachable.stream().anyMatch(lost -> lost.peer().equals(b.self())));
    eventually(() -> a.node.send(b.self(), new Numbered(1)) && b.node.numbers().contains(1));
  }

  @Test
  void aHintReachesAPeerWithoutAnyMember() {
    TraversingNode a = new TraversingNode(loops.next(), Endpoint::ofClient, List.of());
    TraversingNode b = new TraversingNode(loops.next(), Endpoint::ofClient, List.of());
    open.addAll(List.of(a.node, b.node));
    a.node.on(transport -> {
      transport.links().hint(b.self().id(), List.of(a.node.endpoint(), b.node.endpoint()));
      return transport.send(b.self(), new Secret(TEXT));
    });

    eventually(() -> b.has(new Secret(TEXT)));
    assertThat(a.pathTo(b)).contains(PathKind.DIRECT);
  }

  @Test
  void aSecureMessageEncryptsAPlainLinkInEitherDirection() throws IOException {
    startRelay();
    TraversingNode a = client();
    TraversingNode b = client();

    a.node.send(relay.self(), new Secret(TEXT));
    relay.node.send(b.self(), new Secret(TEXT));

    eventually(() -> relay.has(new Secret(TEXT)) && b.has(new Secret(TEXT)));
    assertThat(tap.seen()).doesNotContain(TEXT.substring(0, 10));
  }

  @Test
  void aSecureMessageWaitsForAConnectedClientThatIsSlowToCallBack() throws IOException {
    startRelay();
    TraversingNode client = client();
    // Longer than the lookups take, which no other member can answer.
    relay.callDelay = Duration.ofSeconds(2);

    relay.node.send(client.self(), new Secret(TEXT));

    eventually(() ->
        client.has(new Secret(TEXT))
            || relay.node.on(any -> relay.nat.stats().failedConnects()) > 0);
    assertThat(client.has(new Secret(TEXT))).isTrue();
  }

  @Test
  void aSecureMessageNeverReachesOrLeavesANodeWithoutProof() {
    TraversingNode proved = new TraversingNode(loops.next(), Endpoint::ofClient, List.of());
    TestNode unproved = TestNode.start(loops.next(), "unproved");
    open.addAll(List.of(proved.node, unproved));

    proved.node.send(unproved.self(), new Secret(TEXT));
    proved.node.send(unproved.self(), new Numbered(1));
    eventually(() -> unproved.numbers().size() == 1);
    unproved.send(proved.self(), new Secret(TEXT));
    unproved.send(proved.self(), new Numbered(2));
    eventually(() -> proved.node.numbers().size() == 1);

    assertThat(unproved.received).hasSize(1);
    assertThat(proved.has(new Secret(TEXT))).isFalse();
    assertThat(proved.node.on(t -> t.links().insecureReason(unproved.self().id())).orElseThrow())
        .contains("cannot prove its id");
  }

  @Test
  void aSideConnectionCrossesTheRelay() throws IOException {
    startRelay();
    TraversingNode b = client();
    TraversingNode a = client();
    CompletableFuture<Byte> arrived = new CompletableFuture<>();
    ChannelHandler reader =
        new SimpleChannelInboundHandler<ByteBuf>() {
          @Override
          protected void channelRead0(ChannelHandlerContext ctx, ByteBuf bytes) {
            if (bytes.isReadable()) {
              arrived.complete(bytes.readByte());
            }
          }
        };
    SideProtocol protocol = new SideProtocol("test", 1, 1, loops::next, from -> reader);
    b.sides.register(protocol);

    var dialled = a.sides.dial(protocol, b.self(), new ChannelInboundHandlerAdapter());
    var _ = await(dialled.toCompletableFuture()).writeAndFlush(Unpooled.buffer().writeByte(7));

    assertThat(await(arrived)).isEqualTo((byte) 7);
  }

  @Test
  void clientsJoinACircuitAtARelayThatTheyReachOnlyThroughTunnels() {
    relay = new TraversingNode(loops.next(), id -> TestNode.NOWHERE, List.of());
    TestNode entry = TestNode.start(loops.next(), "entry");
    TraversingNode a = new TraversingNode(loops.next(), Endpoint::ofClient, List.of(relay.self()));
    TraversingNode b = new TraversingNode(loops.next(), Endpoint::ofClient, List.of(relay.self()));
    Peer listening = new Peer(relay.self().id(), relay.node.endpoint(), 1);
    for (TestNode node : List.of(relay.node, entry, a.node, b.node)) {
      open.add(node);
      node.on(transport -> {
        transport.tunnel(
            List.of(entry.endpoint()),
            (id, done) -> done.accept(Result.ok(listening)),
            id -> false);
        return true;
      });
    }
    eventually(() -> b.node.on(any -> !b.nat.relays().isEmpty()));

    a.node.send(b.self(), new Numbered(1));

    eventually(() -> b.has(new Numbered(1)));
    assertThat(entry.stats().tunnels()).isGreaterThanOrEqualTo(4);
  }

  @Test
  void aForgedTicketIsRefusedWithAReason() throws IOException {
    startRelay();
    try (Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), relay.node.endpoint().port())) {
      for (Preamble.Kind kind : List.of(Preamble.Kind.TICKET, Preamble.Kind.DIAL)) {
        socket.getOutputStream().write(ByteBufUtil.getBytes(new Preamble(kind, Id.ZERO).encode()));
      }
      assertThat(new String(socket.getInputStream().readAllBytes(), ISO_8859_1))
          .contains("ticket is unknown");
    }
  }

  @Test
  void aSharedPortStillRefusesASecondProcess() {
    TraversingNode a = new TraversingNode(loops.next(), Endpoint::ofClient, List.of());
    open.add(a.node);
    Id id = Id.ofKey("second");
    TcpIdentity second =
        new TcpIdentity(id, 1, Optional.of(Endpoint.ofClient(id)), TestNode.open());

    assertThatThrownBy(
            () -> TestNode.start(loops.next(), TestNode.config(a.node.endpoint()), second))
        .hasMessageContaining("Address already in use");
  }

  @Test
  void exactlyOneSideOfASimultaneousOpenIsTheTlsServer() {
    Preamble low = new Preamble(Preamble.Kind.PUNCH, Id.ZERO);
    Preamble high = new Preamble(Preamble.Kind.PUNCH, Id.ofKey("high"));

    assertThat(low.isServerFor(high)).isTrue();
    assertThat(high.isServerFor(low)).isFalse();
    assertThat(low.isServerFor(new Preamble(Preamble.Kind.ACCEPT, high.id()))).isFalse();
    assertThat(ByteBufUtil.hexDump(low.encode())).isEqualTo("f1" + "00".repeat(Id.BYTES));
  }
}
