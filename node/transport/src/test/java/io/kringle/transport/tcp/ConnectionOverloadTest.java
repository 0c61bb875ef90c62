package io.kringle.transport.tcp;

import static io.kringle.transport.tcp.TestNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.transport.tcp.TestNode.Blob;
import io.kringle.transport.tcp.TestNode.Direct;
import io.kringle.transport.tcp.TestNode.Numbered;
import io.kringle.transport.tcp.TestNode.Received;
import io.kringle.transport.tcp.handshake.Greeting.Hello;
import io.kringle.transport.tcp.handshake.Handshake;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Many strangers at once take neither the memory of a node nor the place of its companions. */
@Tag("long")
class ConnectionOverloadTest {
  private static final Endpoint NOWHERE = new Endpoint("127.0.0.1", 1);
  private static final int MIB = 1 << 20;
  private static final int FRAME_BYTES = 1_000;
  private static final int CONNECTIONS = 1_024;

  private final List<TestNode> nodes = new ArrayList<>();
  private final List<Socket> sockets = new ArrayList<>();
  private EventLoopGroup loops;

  @BeforeEach
  void start() {
    loops = TcpTransport.eventLoops(2);
  }

  @AfterEach
  void stop() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    nodes.forEach(TestNode::close);
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  private TestNode node(String name, TcpConfig.Limits limits) {
    TcpConfig config =
        new TcpConfig(TestNode.ANY, limits, TestNode.impatientOnceConnected().timeouts());
    TestNode node = TestNode.start(loops.next(), name, config);
    nodes.add(node);
    return node;
  }

  private static TcpConfig.Limits atMost(int connections, int perAddress, boolean sparesLoopback) {
    return new TcpConfig.Limits(
        FRAME_BYTES, 2 * FRAME_BYTES, 8 * MIB, 64, connections, perAddress, 1, sparesLoopback);
  }

  /** A connection that has said hello, and was answered: taken in, or turned away. */
  private Socket stranger(TestNode node, int number) throws IOException {
    Socket socket = new Socket();
    sockets.add(socket);
    socket.setReceiveBufferSize(4 * 1024);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.endpoint().port()));
    ByteBuf hello = Unpooled.buffer();
    Handshake.write(
        hello,
        new Hello(
            false,
            1,
            Handshake.VERSION,
            0,
            id(number),
            1,
            number,
            1,
            Optional.empty(),
            Optional.empty(),
            NOWHERE));
    hello.readBytes(socket.getOutputStream(), hello.readableBytes());
    socket.setSoTimeout((int) TestNode.TIMEOUT.toMillis());
    var _ = socket.getInputStream().read();
    return socket;
  }

  private static Id id(int number) {
    return Id.ofKey("stranger " + number);
  }

  /** An encoded {@link Numbered}: a message that shows that its sender is there. */
  private static void talk(Socket socket) {
    try {
      ByteBuf frame = Unpooled.buffer().writeInt(4).writeInt(0xe8070200);
      frame.readBytes(socket.getOutputStream(), frame.readableBytes());
    } catch (IOException closed) {
      // The node has had enough of it.
    }
  }

  /** In one turn of the loop, so that nothing is written in between. */
  private static void sendToAll(TcpTransport transport, int strangers, Blob message) {
    for (int i = 0; i < strangers; i++) {
      transport.send(new Peer(id(i), NOWHERE, 1), message);
    }
  }

  private static void exchange(TestNode friend, TestNode node, int number) {
    eventually(() -> {
      friend.send(node.self(), new Numbered(number));
      return node.numbers().contains(number);
    });
  }

  @Test
  void nonReadingPeersGetAtMostHalfOfQueueMemoryAndAreClosed() throws IOException {
    TcpConfig.Limits limits =
        new TcpConfig.Limits(MIB, 2 * MIB, 8 * MIB, 64, CONNECTIONS, 128, 1, true);
    TestNode node = node("node", limits);
    TestNode friend = node("friend", limits);
    node.keep(friend.self());
    exchange(friend, node, 1);
    int crowd = 200;
    for (int i = 0; i < crowd; i++) {
      stranger(node, i);
      sockets.forEach(ConnectionOverloadTest::talk);
    }
    assertThat(node.stats().connections()).isEqualTo(crowd + 1);

    Blob large = new Blob(Bytes.of(new byte[MIB - 100]));
    boolean friendHasRoom =
        node.on(transport -> {
          sendToAll(transport, crowd, large);
          assertThat(transport.stats().queuedBytes()).isBetween(3L * MIB, 4L * MIB);
          assertThat(transport.stats().droppedFull()).isPositive();
          return transport.send(friend.self(), large);
        });
    assertThat(friendHasRoom).isTrue();
    eventually(() -> {
      sockets.forEach(ConnectionOverloadTest::talk);
      return friend.received.stream().anyMatch(each -> each.message() instanceof Blob);
    });

    // They do not read, but are not silent either. How much the system's own buffers take is not
    // known, so the node goes on until it closes a connection.
    eventually(() -> {
      sockets.forEach(ConnectionOverloadTest::talk);
      return node.on(transport -> {
        if (node.unreachable.isEmpty()) {
          sendToAll(transport, crowd, large);
        }
        assertThat(transport.stats().queuedBytes()).isLessThanOrEqualTo(4 * MIB);
        return !node.unreachable.isEmpty();
      });
    });
    assertThat(node.unreachable.get(0).reason())
        .isEqualTo("write timed out: the peer has stopped reading");
    eventually(() -> {
      sockets.forEach(ConnectionOverloadTest::talk);
      return node.stats().queuedBytes() == 0;
    });
  }

  @Test
  void activeUnknownPeersLeaveConnectionsForPinnedPeers() throws IOException {
    int limit = 32;
    TestNode node = node("node", atMost(limit, 1, true));
    TestNode friend = node("friend", TcpConfig.Limits.DEFAULT);
    TestNode late = node("late", TcpConfig.Limits.DEFAULT);
    node.keep(friend.self(), late.self());
    exchange(friend, node, 1);

    for (int i = 0; i < 4 * limit; i++) {
      talk(stranger(node, i));
    }
    exchange(late, node, 2);
    exchange(friend, node, 3);
    assertThat(node.<Integer>on(it -> it.links().all().size())).isLessThanOrEqualTo(limit);
    // The strangers ignore a graceful close, and those that do not fit are aborted.
    eventually(() -> node.stats().connections() <= limit + 64);
    assertThat(friend.unreachable).isEmpty();
    assertThat(late.unreachable).isEmpty();
  }

  @Test
  void aBurstToMorePeersThanTheLimitLosesNoMessageAndNoPeer() {
    TestNode node = node("node", new TcpConfig.Limits(MIB, 2 * MIB, 8 * MIB, 4, 2, 1, 1, true));
    List<TestNode> peers =
        IntStream.range(0, 12).mapToObj(i -> node("peer " + i, TcpConfig.Limits.DEFAULT)).toList();

    node.on(
        transport -> peers.stream().allMatch(peer -> transport.send(peer.self(), new Numbered(1))));

    eventually(() -> peers.stream().allMatch(peer -> peer.count.get() == 1));
    eventually(() -> node.stats().connections() <= 2);
    assertThat(node.unreachable).isEmpty();
  }

  @Test
  void aDeclinedDialReturnsTheMessagesThatCanBeRelayedAndDialsAgainForTheOthers() {
    TestNode full = node("full", atMost(1, 1_000, true));
    exchange(node("first", TcpConfig.Limits.DEFAULT), full, 1);
    // A full node accepts an optional connection now and then, so peers come until one is declined.
    List<TestNode> peers = new ArrayList<>();
    eventually(() -> {
      TestNode peer = node("peer " + peers.size(), TcpConfig.Limits.DEFAULT);
      peers.add(peer);
      peer.on(transport -> {
        transport.links().connect(full.self());
        return transport.send(full.self(), new Numbered(2))
            && transport.send(full.self(), new Direct());
      });
      eventually(() -> full.received.contains(new Received(peer.self(), new Direct())));
      return !peer.declined.isEmpty();
    });

    TestNode declined = peers.getLast();
    assertThat(declined.declined).containsExactly(new Numbered(2));
    assertThat(full.received).doesNotContain(new Received(declined.self(), new Numbered(2)));
    assertThat(declined.unreachable).isEmpty();
    assertThat(declined.rejections).isEmpty();
    assertThat(declined.<Boolean>on(it -> it.links().mayConnect(full.self().id()))).isFalse();
  }

  @Test
  void limitsConnectionsPerAddressExceptForPinnedPeers() throws IOException {
    TestNode node = node("node", atMost(100, 5, false));
    TestNode friend = node("friend", TcpConfig.Limits.DEFAULT);
    node.keep(friend.self());
    for (int i = 0; i < 10; i++) {
      talk(stranger(node, i));
    }
    String reason = "limit of 5 connections per address reached";
    eventually(() -> node.stats().lastRefusal().equals(Optional.of(reason)));
    exchange(friend, node, 1);
  }

  @Test
  void silentSocketsDoNotShutNewcomersOut() throws IOException {
    TestNode node = node("node", TcpConfig.Limits.DEFAULT);
    for (int i = 0; i < 70; i++) {
      Socket socket = new Socket();
      sockets.add(socket);
      socket.connect(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), node.endpoint().port()));
    }
    TestNode newcomer = node("newcomer", TcpConfig.Limits.DEFAULT);
    assertThat(newcomer.send(node.self(), new Numbered(1))).isTrue();
    eventually(() -> node.numbers().contains(1));
    assertThat(newcomer.unreachable).isEmpty();
  }
}
