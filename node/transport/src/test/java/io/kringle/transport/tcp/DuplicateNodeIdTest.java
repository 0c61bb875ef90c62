package io.kringle.transport.tcp;

import static io.kringle.transport.tcp.TestNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.placement.EvenIds;
import io.kringle.transport.tcp.TestNode.Numbered;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two processes that claim to be one node: they share a key, or the node has restarted. */
@Tag("integration")
class DuplicateNodeIdTest {
  private static final Id ID = Id.ofKey("one");

  private final List<TestNode> nodes = new ArrayList<>();
  private EventLoopGroup loops;
  private TestNode witness;

  @BeforeEach
  void start() {
    loops = TcpTransport.eventLoops(2);
    witness = add(TestNode.start(loops.next(), "witness", TestNode.patient()));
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
    return process(ID, false, 1, Optional.of(TestNode.RING));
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
            "the process that runs at " + copy.endpoint());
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
            "the process that runs at " + copy.endpoint());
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
    witness = add(TestNode.start(loops.next(), "impatient", TestNode.impatientOnceConnected()));
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      witness.keep(new Peer(ID, new Endpoint("127.0.0.1", silent.getLocalPort()), 1));
      TestNode moved = one();
      moved.send(witness.self(), new Numbered(2));
      eventually(() -> witness.numbers().contains(2));
      assertThat(moved.unreachable).isEmpty();
    }
  }

  private TestNode process(Id id, boolean isClient, long incarnation, Optional<Id> ring) {
    Optional<Endpoint> advertised = Optional.of(Endpoint.ofClient(id)).filter(any -> isClient);
    TcpIdentity identity = new TcpIdentity(id, incarnation, advertised, TestNode.open());
    return add(TestNode.startPatient(loops.next(), identity, ring));
  }

  private TestNode connected(boolean isClient) {
    TestNode first = process(ID, isClient, 1, Optional.of(TestNode.RING));
    first.send(witness.self(), new Numbered(1));
    eventually(() -> witness.numbers().contains(1));
    return first;
  }

  @ParameterizedTest
  @CsvSource({"false,false,0", "true,true,0", "true,false,0", "false,true,0", "false,false,0.5"})
  void refusesASecondProcessOfAKeyInAnyRoleAndPositionUntilTheFirstEnds(
      boolean isFirstClient, boolean isSecondClient, double offset) {
    TestNode first = connected(isFirstClient);
    Id id = offset == 0 ? ID : EvenIds.at(ID.fraction() + offset, ID);
    TestNode second = process(id, isSecondClient, 2, Optional.empty());

    second.contact(witness.endpoint(), new Numbered(2));
    eventually(() -> second.contactRefused.size() == 1);
    assertThat(second.doubles).singleElement().asString().contains(ID.toString(), "same node key");
    witness.send(first.self(), new Numbered(3));
    eventually(() -> first.numbers().contains(3));
    assertThat(witness.numbers()).containsExactly(1);
    assertThat(witness.unreachable).isEmpty();

    first.close();
    nodes.remove(first);
    second.contact(witness.endpoint(), new Numbered(4));
    eventually(() -> witness.numbers().contains(4));
  }

  @Test
  void tellsAMemberThatJoinsElsewhereThatAClientHasItsKey() {
    TestNode client = connected(true);
    TestNode joiner = process(ID, false, 2, Optional.empty());

    witness.send(joiner.self(), new Numbered(2));

    eventually(() -> !joiner.doubles.isEmpty());
    assertThat(joiner.doubles.get(0)).contains("is running as a client");
    assertThat(client.doubles).isEmpty();
    assertThat(witness.unreachable).isEmpty();
  }

  @Test
  void aJoiningDuplicateCannotStopTheFirstProcess() {
    TestNode first = one();
    TestNode joiner = process(ID, false, 2, Optional.empty());

    first.contact(joiner.endpoint(), new Numbered(1));

    eventually(() -> first.contactRefused.size() == 1);
    assertThat(first.doubles).isEmpty();
  }

  @Test
  void idsThatWereChosenByHandBelongToDifferentNodes() {
    for (int digit : List.of(4, 8)) {
      TestNode node =
          process(Id.ofHex(digit + "0".repeat(39)), false, 1, Optional.of(TestNode.RING));
      node.send(witness.self(), new Numbered(digit));
      eventually(() -> witness.numbers().contains(digit));
    }
  }

  @Test
  void aRestartedPeerReplacesTheOldConnection() {
    TestNode a = add(TestNode.start(loops.next(), "a"));
    EventLoopGroup machine = TcpTransport.eventLoops(1);
    CompletableFuture<Void> thawed = new CompletableFuture<>();
    try (TestNode first = TestNode.start(machine.next(), "b")) {
      a.send(first.self(), new Numbered(1));
      eventually(() -> first.count.get() == 1);
      // The old connection stays open and silent, as if the machine had been cut off.
      machine.execute(thawed::join);
      try {
        assertIsReplaced(a, first);
      } finally {
        thawed.complete(null);
      }
    } finally {
      machine.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
  }

  private void assertIsReplaced(TestNode a, TestNode first) {
    TestNode second =
        add(TestNode.start(loops.next(), Id.ofKey("b"), Optional.of(TestNode.RING), 2));
    second.send(a.self(), new Numbered(2));
    eventually(() -> a.numbers().equals(List.of(2)));
    assertThat(a.received.get(0).from()).isEqualTo(second.self());
    assertThat(a.unreachable).containsExactly(new TestNode.Lost(first.self(), "restarted"));
    a.send(first.self(), new Numbered(3));
    eventually(() -> second.numbers().equals(List.of(3)));
    eventually(() -> a.stats().connections() == 1);
    assertThat(a.unreachable).hasSize(1);
  }
}
