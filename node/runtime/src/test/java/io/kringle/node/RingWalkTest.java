package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.MemberList;
import io.kringle.RingMember;
import io.kringle.RingMember.State;
import io.kringle.common.BoundedMap;
import io.kringle.node.NodeMessage.DescribeNode;
import io.kringle.node.NodeMessage.NodeDescription;
import io.kringle.ring.Arc;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Walks in which members are silent, or named at two addresses. */
final class RingWalkTest {
  private static final DescribeNode REQUEST = DescribeNode.ALL;

  private final VirtualRing ring = new VirtualRing(2);
  private final Peer self = ring.stack(0).ring().self();
  private final Peer current = ring.stack(1).ring().self();
  private final Peer old = new Peer(current.id(), new Endpoint("old", 1), current.incarnation());

  @Test
  void findsAMemberWhicheverAddressIsNamedFirst() {
    NodeDescription node = describe();

    assertThat(walk(node, List.of(old, current), List.of())).containsExactly(State.UP, State.UP);
    assertThat(walk(node, List.of(current, old), List.of())).containsExactly(State.UP, State.UP);
  }

  @Test
  void knowsThatAMemberHasStoppedAtAnotherAddress() {
    NodeDescription node = describe();
    ring.crash(1);

    assertThat(walk(node, List.of(old, current), List.of(current)))
        .containsExactly(State.UP, State.STOPPED);
  }

  @Test
  void aClientThatHearsFromNobodyAsksAgain() {
    Kringle client = ring.addClient();
    ring.simulation().pause(ring.id(0), Duration.ofMillis(1_500));
    ring.simulation().pause(ring.id(1), Duration.ofMillis(1_500));

    MemberList list = ring.get(client.members().list());

    assertThat(list.partial()).isFalse();
    assertThat(list.members()).extracting(RingMember::state).containsExactly(State.UP, State.UP);
  }

  private NodeDescription describe() {
    CompletableFuture<NodeDescription> reply = new CompletableFuture<>();
    ring.stack(1)
        .routing()
        .ask(
            self,
            REQUEST,
            AskOptions.DEFAULT,
            result -> result.map(node -> reply.complete((NodeDescription) node)));
    return ring.get(reply);
  }

  private List<State> walk(NodeDescription node, List<Peer> leaves, List<Peer> stopped) {
    NodeDescription start =
        new NodeDescription(
            self,
            node.ringId(),
            true,
            node.from(),
            node.to(),
            node.successor(),
            leaves,
            List.of(),
            List.of(),
            node.profile(),
            stopped,
            node.resources(),
            node.vitals(),
            node.reserved(),
            node.settings(),
            node.format());
    CompletableFuture<MemberList> list = new CompletableFuture<>();
    NodeStack stack = ring.stack(0);
    new RingWalk(
            stack.services().world(),
            stack.routing(),
            new BoundedMap<>(2),
            Arc.CIRCLE,
            stack.ring().leafSet(),
            (members, nodes) -> list.complete(members))
        .start(start, REQUEST, VirtualRing.LIMIT, denial -> {});
    return ring.get(list).members().stream().map(RingMember::state).toList();
  }
}
