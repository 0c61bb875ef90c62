package io.kringle.transport.tcp;

import static io.kringle.transport.tcp.TestNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.transport.tcp.TestNode.CutOff;
import io.kringle.transport.tcp.TestNode.Numbered;
import io.kringle.transport.tcp.handshake.Greeting;
import io.kringle.transport.tcp.handshake.Handshake;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A newcomer is let in once the node that it asks has reached it where it says that it is. */
@Tag("integration")
class DialBackTest {
  private final List<TestNode> nodes = new ArrayList<>();
  private EventLoopGroup loops;
  private TestNode member;

  @BeforeEach
  void start() {
    loops = TcpTransport.eventLoops(2);
    member = add(TestNode.start(loops.next(), "member", TestNode.patient()));
  }

  @AfterEach
  void stop() {
    nodes.forEach(TestNode::close);
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  private TestNode add(TestNode node) {
    nodes.add(node);
    return node;
  }

  private TestNode newcomer(String name, Endpoint advertised) {
    TestNode node = add(TestNode.newcomer(loops.next(), name, advertised));
    node.contact(member.endpoint(), new Numbered(1));
    return node;
  }

  private CutOff verdict(TestNode newcomer) {
    eventually(() -> !newcomer.cutOff.isEmpty());
    assertThat(newcomer.contactFailed).isEmpty();
    assertThat(member.numbers()).isEmpty();
    return newcomer.cutOff.get(0);
  }

  @Test
  void admitsJoinerAfterOneDialBackWithoutErrors() {
    TestNode newcomer = add(TestNode.start(loops.next(), Id.ofKey("b"), Optional.empty(), 1));
    newcomer.contact(member.endpoint(), new Numbered(1));
    eventually(() -> member.numbers().equals(List.of(1)));
    assertThat(member.stats().dialBacks()).isEqualTo(1);
    assertThat(newcomer.stats().refusedHandshakes()).isZero();
    assertThat(newcomer.unreachable).isEmpty();
    assertThat(newcomer.stats().connections()).isEqualTo(1);
  }

  @Test
  void tellsJoinerThatItsAdvertisedAddressRefusesConnections() {

    CutOff verdict = verdict(newcomer("lost", TestNode.NOWHERE));
    assertThat(verdict.certain()).isTrue();
    assertThat(verdict.endpoint()).isEqualTo(member.endpoint());
    assertThat(verdict.reason())
        .contains("cannot reach your advertised address " + TestNode.NOWHERE, "connection refused");
  }

  @Test
  void rejectsAdvertisedAddressOfAnotherNode() {
    TestNode other = add(TestNode.start(loops.next(), "other"));
    assertThat(verdict(newcomer("confused", other.endpoint())).certain()).isTrue();
    TestNode second = newcomer("more confused", member.endpoint());
    assertThat(verdict(second).reason())
        .contains("cannot reach your advertised address " + member.endpoint());
    assertThat(other.unreachable).isEmpty();
  }

  @Test
  void dialBackTimeoutIsReportedAsInconclusive() throws IOException {
    member = add(TestNode.start(loops.next(), "impatient", TestNode.impatientOnceConnected()));
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      CutOff verdict = verdict(newcomer("slow", new Endpoint("127.0.0.1", silent.getLocalPort())));
      assertThat(verdict.certain()).isFalse();
      assertThat(verdict.reason()).contains("timed out");
    }
  }

  @Test
  void reusesDialBackResultForRepeatedJoinAttempts() {

    TestNode newcomer = newcomer("lost", TestNode.NOWHERE);
    for (int i = 1; i < 20; i++) {
      int before = i;
      eventually(() -> newcomer.cutOff.size() == before);
      newcomer.contact(member.endpoint(), new Numbered(1));
    }
    eventually(() -> newcomer.cutOff.size() == 20);
    assertThat(member.stats().dialBacks()).isLessThan(20);
  }

  /** The bound holds for five seconds of real time, in which all hellos must arrive. */
  @Test
  @Tag("long")
  void numberOfDialBacksIsBounded() throws IOException {
    member = add(TestNode.start(loops.next(), "impatient", TestNode.impatientOnceConnected()));
    List<Socket> sockets = new ArrayList<>();
    try (ServerSocket silent = new ServerSocket(0, 200, InetAddress.getLoopbackAddress())) {
      for (int i = 1; i <= 100; i++) {
        // Each of the addresses of this machine's own network is another one.
        Endpoint claimed = new Endpoint("127.0.0." + i, silent.getLocalPort());
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), member.endpoint().port());
        sockets.add(socket);
        socket.getOutputStream().write(hello(i, claimed));
      }
      for (Socket socket : sockets) {
        // Let in or refused: this one has been looked at.
        socket.setSoTimeout(60_000);
        assertThat(socket.getInputStream().read()).isNotNegative();
      }
      assertThat(member.stats().dialBacks()).isBetween(1L, 64L);
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  private static byte[] hello(int number, Endpoint claimed) {
    ByteBuf bytes = Unpooled.buffer();
    Handshake.write(
        bytes,
        new Greeting.Hello(
            false,
            Handshake.VERSION,
            Handshake.VERSION,
            Handshake.WANTS_DIAL_BACK,
            Id.ofKey("stranger" + number),
            1,
            1,
            1,
            Optional.empty(),
            Optional.empty(),
            claimed));
    byte[] all = new byte[bytes.readableBytes()];
    bytes.readBytes(all);
    return all;
  }
}
