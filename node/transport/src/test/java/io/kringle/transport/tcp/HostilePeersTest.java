package io.kringle.transport.tcp;

import static io.kringle.transport.tcp.TestNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.codec.KryoCodec;
import io.kringle.codec.LivenessReply;
import io.kringle.codec.UnknownType;
import io.kringle.codec.WireMessages;
import io.kringle.common.Bytes;
import io.kringle.common.io.ConnectionFailures;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Schema;
import io.kringle.transport.tcp.TestNode.Numbered;
import io.kringle.transport.tcp.handshake.Greeting;
import io.kringle.transport.tcp.handshake.Greeting.Hello;
import io.kringle.transport.tcp.handshake.Greeting.Refusal;
import io.kringle.transport.tcp.handshake.Handshake;
import io.kringle.transport.tcp.handshake.HandshakeException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Strangers and broken peers lose their connection, and harm no other peer. */
@Tag("long")
class HostilePeersTest {
  private static final Endpoint NOWHERE = new Endpoint("127.0.0.1", 1);
  private static final Id STRANGER = Id.ofKey("stranger");

  private EventLoopGroup loops;
  private TestNode node;
  private TestNode friend;

  @BeforeEach
  void start() {
    loops = TcpTransport.eventLoops(2);
    node = TestNode.start(loops.next(), "node", TestNode.impatient());
    friend = TestNode.start(loops.next(), "friend", TestNode.impatient());
    node.answer();
    exchange();
  }

  @AfterEach
  void theFriendHasNoticedNothing() {
    exchange();
    assertThat(friend.unreachable).isEmpty();
    friend.close();
    node.close();
    assertThat(
            loops
                .shutdownGracefully(0, 1, TimeUnit.SECONDS)
                .awaitUninterruptibly(TestNode.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .isTrue();
  }

  private void exchange() {
    int next = friend.count.get() + 1;
    assertThat(friend.send(node.self(), new Numbered(next))).isTrue();
    eventually(() -> friend.numbers().contains(next));
  }

  @Test
  void closesConnectionOnRandomBytes() throws IOException {
    Random random = new Random(7);
    for (int i = 0; i < 20; i++) {
      byte[] bytes = new byte[1 + random.nextInt(3000)];
      random.nextBytes(bytes);
      try (Socket socket = connect()) {
        socket.getOutputStream().write(bytes);
        assertClosed(socket);
      }
    }
    assertThat(node.stats().lastRefusal()).isPresent();
  }

  @Test
  void refusesConnectionWithWrongMagicNumber() throws IOException {
    try (Socket socket = connect()) {
      socket
          .getOutputStream()
          .write("GET / HTTP/1.1\r\n\r\n".getBytes(java.nio.charset.StandardCharsets.UTF_8));
      assertThat(readGreeting(socket))
          .isEqualTo(
              new Refusal(false, "not a Kringle node; " + ConnectionFailures.OTHER_PROTOCOL));
      assertClosed(socket);
    }
    assertThat(node.stats().lastRefusal())
        .contains("not a Kringle node; " + ConnectionFailures.OTHER_PROTOCOL);
  }

  @Test
  void reportsProtocolVersionMismatchOnBothSides() throws IOException {
    try (Socket socket = connect()) {
      ByteBuf bytes = Unpooled.buffer();
      Handshake.write(
          bytes,
          new Hello(
              false, 7, 9, 0, STRANGER, 1, 1, 1, Optional.empty(), Optional.empty(), NOWHERE));
      send(socket, bytes);
      assertThat(((Refusal) readGreeting(socket)).reason()).contains("version mismatch", "7 to 9");
    }
    assertThat(node.stats().lastRefusal())
        .hasValueSatisfying(reason -> assertThat(reason).contains("version mismatch"));
  }

  @Test
  void nodeWithMigratedDataRefusesOnlyPeersOfAnEarlierVersion() throws IOException {
    TcpIdentity identity =
        new TcpIdentity(Id.ofKey("migrated"), 1, Optional.empty(), TestNode.open(), 2);
    try (TestNode migrated = TestNode.start(loops.next(), TestNode.config(), identity);
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), migrated.endpoint().port())) {
      ByteBuf bytes = Unpooled.buffer();
      Handshake.write(
          bytes,
          new Hello(
              false, 1, 1, 0, STRANGER, 1, 1, 1, Optional.empty(), Optional.empty(), NOWHERE));
      send(socket, bytes);

      assertThat(((Refusal) readGreeting(socket)).reason())
          .contains("upgrade all nodes and Java clients");
      assertThat(node.send(migrated.self(), new Numbered(1))).isTrue();
      eventually(() -> migrated.numbers().contains(1));
    }
  }

  @Test
  void deliversNothingFromMemberOfFormat1() throws IOException {
    try (Socket socket = introducedWithVersion1()) {
      sendFrames(socket, new Numbered(-7), new UnknownType(466), new LivenessReply());
      assertClosed(socket);
    }
    exchange();

    assertThat(node.numbers()).doesNotContain(-7);
    assertThat(node.stats().lastRefusal())
        .hasValueSatisfying(reason -> assertThat(reason).contains("format 1", "together"));
  }

  @Test
  void deliversEverythingInOrderFromMemberOfFormat2() throws IOException {
    try (Socket socket = introducedWithVersion1()) {
      sendFrames(socket, new Numbered(-7), new Numbered(-8), new LivenessReply(), new Numbered(-9));

      eventually(() -> node.numbers().contains(-9));
      assertThat(node.numbers()).containsSubsequence(-7, -8, -9);
    }
  }

  @Test
  void closesConnectionOfMemberThatSendsMuchWithoutTellingItsFormat() throws IOException {
    try (Socket socket = introducedWithVersion1()) {
      Message large = new TestNode.Blob(Bytes.of(new byte[1_000_000]));

      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 64; i++) {
                  sendFrames(socket, large);
                }
              })
          .isInstanceOf(SocketException.class);
    }
  }

  private Socket introducedWithVersion1() throws IOException {
    Socket socket = connect();
    send(socket, hello(STRANGER, NOWHERE, 1, Optional.of(TestNode.RING)));
    assertThat(readGreeting(socket)).isInstanceOf(Hello.class);
    return socket;
  }

  private static void sendFrames(Socket socket, Message... messages) throws IOException {
    Schema schema = new Schema().add(1000, Numbered.class).add(1001, TestNode.Blob.class);
    WireMessages.register(schema);
    ByteBuf frames = Unpooled.buffer();
    for (Message message : messages) {
      byte[] bytes = new KryoCodec(schema).encode(message);
      frames.writeInt(bytes.length).writeBytes(bytes);
    }
    send(socket, frames);
  }

  @Test
  void refusesUnreachableAdvertisedAddress() throws IOException {
    for (Endpoint nowhere :
        List.of(
            new Endpoint("0.0.0.0", 7400),
            new Endpoint("::", 7400),
            new Endpoint("127.0.0.1", 0),
            new Endpoint("no host", 7400))) {
      try (Socket socket = connect()) {
        send(socket, hello(STRANGER, nowhere));
        Refusal refusal = (Refusal) readGreeting(socket);
        assertThat(refusal.permanent()).isTrue();
        assertThat(refusal.reason()).contains("advertises the unreachable address " + nowhere);
        assertClosed(socket);
      }
    }
  }

  @Test
  void refusesNewMemberOfOlderVersionButServesSuchAClient() throws IOException {
    try (Socket socket = connect()) {
      send(socket, hello(STRANGER, NOWHERE, Handshake.VERSION - 1));
      Refusal refusal = (Refusal) readGreeting(socket);
      assertThat(refusal.permanent()).isTrue();
      assertThat(refusal.reason()).endsWith("cannot join its ring; upgrade it first");
    }
    try (Socket socket = connect()) {
      send(socket, hello(STRANGER, Endpoint.ofClient(STRANGER), Handshake.VERSION - 1));
      assertThat(readGreeting(socket)).isInstanceOf(Hello.class);
    }
  }

  private static ByteBuf hello(Id id, Endpoint advertised) {
    return hello(id, advertised, Handshake.VERSION);
  }

  private static ByteBuf hello(Id id, Endpoint advertised, int version) {
    return hello(id, advertised, version, Optional.empty());
  }

  private static ByteBuf hello(Id id, Endpoint advertised, int version, Optional<Id> ring) {
    ByteBuf bytes = Unpooled.buffer();
    Handshake.write(
        bytes, new Hello(false, 1, version, 0, id, 1, 1, 1, ring, Optional.empty(), advertised));
    return bytes;
  }

  @Test
  void closesConnectionOnOversizedGreeting() throws IOException {
    try (Socket socket = connect()) {
      send(socket, Unpooled.buffer().writeInt(0x4b524e47).writeByte(1).writeShort(60_000));
      assertClosed(socket);
    }
  }

  @Test
  void closesConnectionOnStalledHandshake() throws IOException {
    try (Socket socket = connect()) {
      send(socket, Unpooled.buffer().writeInt(0x4b524e47));
      assertClosed(socket);
    }
    assertThat(node.stats().lastRefusal())
        .hasValueSatisfying(reason -> assertThat(reason).contains("no handshake within"));
  }

  @Test
  void limitsConcurrentHandshakes() throws IOException {
    List<Socket> sockets = new ArrayList<>();
    for (int i = 0; i < 80; i++) {
      sockets.add(connect());
    }
    eventually(() -> node.stats().refusedHandshakes() >= 16);
    assertThat(node.stats().connections()).isLessThanOrEqualTo(65 + 1);
    for (Socket socket : sockets) {
      assertClosed(socket);
      socket.close();
    }
    eventually(() -> node.stats().connections() == 1);
  }

  @Test
  void closesConnectionOnOversizedFrameLength() throws IOException {
    for (int length : new int[] {Integer.MAX_VALUE, -1, 1024 * 1024 + 1}) {
      int before = node.unreachable.size();
      try (Socket socket = introduced()) {
        send(socket, Unpooled.buffer().writeInt(length).writeZero(100));
        assertClosed(socket);
      }
      eventually(() -> node.unreachable.size() == before + 1);
      assertThat(node.unreachable.get(before).reason()).contains("message is too large");
    }
  }

  @Test
  void closesConnectionOnMalformedMessage() throws IOException {
    try (Socket socket = introduced()) {
      send(socket, Unpooled.buffer().writeInt(3).writeMedium(0xe80700));
      assertClosed(socket);
    }
    eventually(() -> node.unreachable.size() == 1);
    assertThat(node.unreachable.get(0).peer()).isEqualTo(new Peer(STRANGER, NOWHERE, 1));
    assertThat(node.unreachable.get(0).reason()).contains("malformed message");
  }

  @Test
  void closesConnectionOnNestedOnlyMessageAtTopLevel() throws IOException {
    try (Socket socket = introduced()) {
      send(socket, Unpooled.buffer().writeInt(4).writeInt(0xeb070200));
      assertClosed(socket);
    }
    eventually(() -> node.unreachable.size() == 1);
    assertThat(node.unreachable.get(0).reason()).contains("Carried is not a top-level message");
    assertThat(node.stats().malformed()).isEqualTo(1);
  }

  @Test
  void closesConnectionOnStalledFrame() throws IOException {
    try (Socket socket = introduced()) {
      send(socket, Unpooled.buffer().writeInt(100).writeZero(10));
      assertClosed(socket);
    }
    eventually(() -> node.unreachable.size() == 1);
    assertThat(node.unreachable.get(0).reason())
        .isEqualTo("timed out waiting for the rest of a partly received message");
  }

  @Test
  void timesOutFrameThatArrivesByteByByte() throws IOException {
    try (Socket socket = introduced()) {
      send(socket, Unpooled.buffer().writeInt(1_000_000));
      eventually(() -> {
        drip(socket);
        return node.unreachable.size() == 1;
      });
    }
    assertThat(node.unreachable.get(0).reason())
        .isEqualTo("timed out waiting for the rest of a partly received message");
  }

  private static void drip(Socket socket) {
    try {
      socket.getOutputStream().write(0);
    } catch (IOException closed) {
      // That is what the test waits for, and what the node reports.
    }
  }

  @Test
  void reportsPeerUnreachableAfterTruncatedFrame() throws IOException {
    try (Socket socket = introduced()) {
      send(socket, Unpooled.buffer().writeInt(100).writeZero(10));
    }
    eventually(() -> node.unreachable.size() == 1);
  }

  @Test
  void pingsSilentPeerAndThenTimesOut() throws IOException {
    try (Socket socket = introduced()) {
      byte[] ping = socket.getInputStream().readNBytes(4);
      assertThat(ping).containsOnly(0);
      assertClosed(socket);
    }
    eventually(() -> node.unreachable.size() == 1);
    assertThat(node.unreachable.get(0).reason())
        .isEqualTo("read timed out: the peer has sent nothing for too long");
  }

  @Test
  void connectingToNonKringleServerFails() throws IOException {
    try (ServerSocket server = new ServerSocket(0)) {
      Endpoint there = new Endpoint("127.0.0.1", server.getLocalPort());
      node.contact(there, new Numbered(1));
      try (Socket socket = server.accept()) {
        socket
            .getOutputStream()
            .write("220 mail.example ESMTP\r\n".getBytes(java.nio.charset.StandardCharsets.UTF_8));
        eventually(() -> node.contactFailed.size() == 1);
      }
      assertThat(node.contactFailed.get(0).reason())
          .isEqualTo("not a Kringle node; " + ConnectionFailures.OTHER_PROTOCOL);
    }
  }

  @Test
  void connectingToSilentServerTimesOut() throws IOException {
    try (ServerSocket server = new ServerSocket(0)) {
      Endpoint there = new Endpoint("127.0.0.1", server.getLocalPort());
      node.contact(there, new Numbered(1));
      eventually(() -> node.contactFailed.size() == 1);
      assertThat(node.contactFailed.get(0).reason()).contains("no handshake within");
    }
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.endpoint().port());
    socket.setSoTimeout(Math.toIntExact(TestNode.TIMEOUT.toMillis()));
    return socket;
  }

  /** A connection that has shaken hands as the stranger. */
  private Socket introduced() throws IOException {
    Socket socket = connect();
    send(socket, hello(STRANGER, NOWHERE));
    assertThat(readGreeting(socket)).isInstanceOf(Hello.class);
    return socket;
  }

  private static void send(Socket socket, ByteBuf bytes) throws IOException {
    bytes.readBytes(socket.getOutputStream(), bytes.readableBytes());
  }

  private static Greeting readGreeting(Socket socket) throws IOException {
    ByteBuf bytes = Unpooled.buffer();
    try {
      Optional<Greeting> greeting = Optional.empty();
      while (greeting.isEmpty()) {
        bytes.writeBytes(socket.getInputStream(), 1);
        greeting = Handshake.read(bytes);
      }
      return greeting.get();
    } catch (HandshakeException refused) {
      throw new AssertionError(refused);
    }
  }

  private static void assertClosed(Socket socket) {
    try {
      InputStream in = socket.getInputStream();
      while (in.read() >= 0) {
        // Whatever it says, it closes in the end: a read that times out throws.
      }
    } catch (java.net.SocketTimeoutException open) {
      throw new AssertionError("still open", open);
    } catch (IOException reset) {
      assertThat(reset).hasMessageContaining("reset");
    }
  }
}
