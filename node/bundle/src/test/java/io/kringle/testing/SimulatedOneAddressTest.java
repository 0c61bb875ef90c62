package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.membership.RingMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that can dial only a load balancer. */
@Tag("long")
class SimulatedOneAddressTest {

  private static SimulatedRing<Kringle> ring(int members) {
    SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(members).seed(51).start();
    ring.run(Duration.ofSeconds(20));
    return ring;
  }

  private static void incrementAll(Kringle client, long expected) {
    increments(client).forEach(count -> assertThat(count.await()).isEqualTo(expected));
  }

  private static List<KringleFuture<Long>> increments(Kringle client) {
    return IntStream.range(0, 30)
        .mapToObj(i -> client.store().increment("loaves-" + i, 1))
        .toList();
  }

  /** Returns a member through which the client reaches another. */
  private static int memberInTheMiddle(SimulatedRing<Kringle> ring, int client) {
    var links = ring.member(client).instance().world().links();
    List<Id> ids = IntStream.range(0, client).mapToObj(i -> ring.member(i).id()).toList();
    return ids.stream()
        .flatMap(id -> links.entryMember(id).filter(entry -> !entry.equals(id)).stream())
        .map(ids::indexOf)
        .findFirst()
        .orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theLossOfTheMemberInTheMiddleCastsNoSuspicionOnOthers(boolean isSilent) {
    try (SimulatedRing<Kringle> ring = ring(5)) {
      int client = ring.addClientWithOneAddress();
      Kringle node = ring.joined(client).await();
      incrementAll(node, 1);
      int middle = memberInTheMiddle(ring, client);
      List<Id> blamed = new ArrayList<>();
      ring.member(client)
          .ring()
          .listen(
              new RingListener() {
                @Override
                public void lost(Peer peer) {
                  blamed.add(peer.id());
                }
              });
      ring.simulation()
          .watch((now, from, to, message) -> {
            if (from.isClient() && message instanceof RingMessage.Suspected suspected) {
              blamed.add(suspected.peer().id());
            }
          });

      var calls = increments(node);
      ring.run(Duration.ofMillis(5));
      if (isSilent) {
        ring.vanish(middle);
      } else {
        ring.crash(middle);
      }
      calls.forEach(count -> assertThat(count.await()).isEqualTo(2));
      ring.run(Duration.ofSeconds(20));

      assertThat(blamed).containsOnly(ring.member(middle).id());
    }
  }

  @Test
  void aClientReachesTheMembersOfARingLargerThanALeafSet() {
    try (SimulatedRing<Kringle> ring = ring(20)) {
      incrementAll(ring.joined(ring.addClientWithOneAddress()).await(), 1);
    }
  }

  @Test
  void aClientThatIsCutOffFindsNoMemberDeadAndNamesTheAddress() {
    try (SimulatedRing<Kringle> ring = ring(3)) {
      int client = ring.addClientWithOneAddress();
      Kringle node = ring.joined(client).await();
      incrementAll(node, 1);

      ring.partition(List.of(client), List.of(0, 1, 2));
      ring.run(Duration.ofSeconds(30));

      assertThat(node.health().await().isReady()).isFalse();
      assertThat(ring.member(client).ring().leafSet().peers()).hasSize(3);
      assertThatThrownBy(() -> node.store().get("bread").await())
          .hasMessageContaining("no member of its ring: balancer:7400")
          .message()
          .containsOnlyOnce(": no route to host")
          .containsOnlyOnce(" (no member responds)");
      ring.heal();
      incrementAll(node, 2);
    }
  }

  @Test
  void aMemberWithoutAMajorityNamesTheAddressesThatItCannotReach() {
    try (SimulatedRing<Kringle> ring = ring(3)) {
      ring.crash(1);
      ring.crash(2);

      assertThatThrownBy(() -> ring.node(0).store().put("bread", "rye").await())
          .hasMessageContainingAll(
              "this node cannot reach", "node1:7400", "node2:7400", " (connection refused)");
    }
  }
}
