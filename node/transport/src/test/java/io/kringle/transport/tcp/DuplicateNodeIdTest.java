package io.kringle.transport.tcp;

import static io.kringle.transport.tcp.TestNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.transport.tcp.TestNode.Numbered;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One id and incarnation at two addresses: a copied data directory, or a node that has moved. */
class DuplicateNodeIdTest {
  private static final Id ID = Id.ofKey("one");

  private final List<TestNode> nodes = new ArrayList<>();
  private EventLoopGroup loops;
  private TestNode witness;

  @BeforeEach
  void start() {
    loops = TcpTransport.eventLoops(2);
    witness = add(TestNode.start(loops.next(), "witness", TestNode.impatientOnceConnected()));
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

  /** A process that says that it is the one. */
  private TestNode one() {
    return add(TestNode.start(loops.next(), ID, Optional.of(TestNode.RING), 1));
  }

  @Test
  void refusesDuplicateNodeWhileOriginalIsAlive() {
    TestNode first = one();
    first.send(witness.self(), new Numbered(1));
    eventually(() -> witness.numbers().contains(1));

    TestNode copy = one();
    copy.contact(witness.endpoint(), new Numbered(2));
    eventually(() -> !copy.doubles.isEmpty());
    assertThat(copy.doubles.get(0))
        .contains(
            ID.toString(),
            "is running at " + first.endpoint(),
            "the process at " + copy.endpoint());
    eventually(() -> copy.contactRefused.size() == 1);

    first.send(witness.self(), new Numbered(3));
    witness.send(first.self(), new Numbered(4));
    eventually(() -> witness.numbers().contains(3) && first.numbers().contains(4));
    assertThat(witness.numbers()).doesNotContain(2);
    assertThat(witness.unreachable).isEmpty();
    assertThat(first.doubles).isEmpty();
  }

  @Test
  void copyDetectsOriginalAtItsPreviousAddress() {
    TestNode first = one();
    TestNode copy = one();
    copy.lookBack(first.endpoint());
    eventually(() -> !copy.doubles.isEmpty());
    assertThat(copy.doubles.get(0))
        .contains(
            ID.toString(),
            "is running at " + first.endpoint(),
            "the process at " + copy.endpoint());
    assertThat(first.doubles).isEmpty();
  }

  @Test
  void refusesDuplicateOfKnownButUnconnectedPeer() {
    TestNode first = one();
    witness.keep(first.self());
    TestNode copy = one();
    copy.send(witness.self(), new Numbered(2));
    eventually(() -> !copy.doubles.isEmpty());
    assertThat(witness.numbers()).isEmpty();
  }

  @Test
  void refusesOutgoingConnectionToDuplicateOfLivePeer() {
    TestNode first = one();
    first.send(witness.self(), new Numbered(1));
    eventually(() -> witness.numbers().contains(1));
    witness.keep(first.self());
    TestNode copy = one();
    witness.contact(copy.endpoint(), new Numbered(5));
    eventually(() -> witness.contactRefused.size() == 1);
    assertThat(witness.contactRefused.get(0).reason())
        .contains("is running at " + first.endpoint());
    assertThat(witness.unreachable).isEmpty();
    assertThat(copy.numbers()).isEmpty();
  }

  @Test
  void acceptsMovedNodeImmediately() {
    TestNode before = one();
    Peer old = before.self();
    before.send(witness.self(), new Numbered(1));
    eventually(() -> witness.numbers().contains(1));
    witness.keep(old);
    before.close();
    nodes.remove(before);

    TestNode moved = one();
    moved.send(witness.self(), new Numbered(2));
    eventually(() -> witness.numbers().contains(2));
    witness.send(moved.self(), new Numbered(3));
    eventually(() -> moved.numbers().contains(3));
    assertThat(moved.doubles).isEmpty();
    assertThat(moved.unreachable).isEmpty();
  }

  @Test
  void acceptsMovedNodeAfterOldAddressTimesOut() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      witness.keep(new Peer(ID, new Endpoint("127.0.0.1", silent.getLocalPort()), 1));
      TestNode moved = one();
      moved.send(witness.self(), new Numbered(2));
      eventually(() -> witness.numbers().contains(2));
      assertThat(moved.unreachable).isEmpty();
    }
  }

  @Test
  void newIncarnationIsNotTreatedAsDuplicate() {
    TestNode first = one();
    first.send(witness.self(), new Numbered(1));
    eventually(() -> witness.numbers().contains(1));
    TestNode reborn = add(TestNode.start(loops.next(), ID, Optional.of(TestNode.RING), 2));
    reborn.send(witness.self(), new Numbered(2));
    eventually(() -> witness.numbers().contains(2));
    assertThat(reborn.doubles).isEmpty();
  }
}
