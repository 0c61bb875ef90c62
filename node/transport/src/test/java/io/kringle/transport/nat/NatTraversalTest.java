package io.kringle.transport.nat;

import static io.kringle.transport.nat.TestNode.client;
import static io.kringle.transport.nat.TestNode.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.transport.nat.NatMessage.Incoming;
import io.kringle.transport.nat.NatMessage.Observe;
import io.kringle.transport.nat.NatMessage.Observed;
import io.kringle.transport.nat.NatMessage.PunchOffer;
import io.kringle.transport.nat.NatMessage.PunchSync;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks whom a node behind a NAT believes. */
class NatTraversalTest {
  private static final List<Endpoint> INTRANET = List.of(new Endpoint("10.9.9.9", 22));
  private static final Incoming CALL = new Incoming(client("caller"), Optional.empty(), INTRANET);

  private final TestNode node = new TestNode(TestNode.unreachableMember("self"));

  @Test
  void onlyMemberOfSameRingCanForwardConnectionRequest() {
    Peer stranger = node.connectedAsStranger(member("stranger"));
    node.nat.received(stranger, CALL);
    node.nat.received(stranger, new Incoming(client("caller"), Optional.of(Id.MAX), List.of()));
    node.nat.received(node.connected(client("client")), CALL);
    assertThat(node.dialled).isEmpty();
    node.nat.received(node.connected(member("relay")), CALL);
    assertThat(node.dialled).isEqualTo(INTRANET);
  }

  @Test
  void joiningNodeAcceptsConnectionRequestBeforeKnowingItsRing() {
    node.active = false;
    node.nat.received(node.connectedAsStranger(member("seed")), CALL);
    assertThat(node.dialled).isEqualTo(INTRANET);
  }

  @Test
  void peerWithDirectPathCannotStartHolePunching() {
    Peer peer = node.connected(client("peer"));
    node.nat.received(peer, new PunchOffer(1, INTRANET));
    node.nat.received(peer, new PunchSync(1));
    node.world.pass(Duration.ofSeconds(5));
    assertThat(node.dialled).isEmpty();
  }

  @Test
  void aNewMappingIsLearntAlthoughOneRelayLiesAndOldReportsAgree() {
    List<Peer> members = Stream.of("a", "b", "c", "d").map(TestNode::member).toList();
    NatContext context = new NatContext(node.world, node, NatConfig.DEFAULT, () -> members);
    PublicAddress address = new PublicAddress(context);
    Peer liar = members.get(0);
    Endpoint lie = new Endpoint("192.0.2.1", 22);
    for (int port = 40_000; port <= 40_001; port++) {
      Endpoint mapping = new Endpoint("198.51.100.7", port);
      address.unreachable(liar);
      address.unreachable(members.get(1));
      address.observed(liar, lie);
      address.observed(members.get(1), mapping);
      for (Peer member : members) {
        for (Observe request : node.world.take(member, Observe.class)) {
          Endpoint seen = member.equals(liar) ? lie : mapping;
          context.responded(member, new Observed(request.request(), Optional.of(seen)));
        }
      }
      assertThat(address.agreed()).contains(mapping);
    }
  }
}
