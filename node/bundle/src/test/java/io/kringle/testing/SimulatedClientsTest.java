package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.MemberChange;
import io.kringle.NodeInfo;
import io.kringle.RingMember;
import io.kringle.testkit.TestSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients of a simulated ring: what they see, what they survive, and what they cost. */
class SimulatedClientsTest {

  private static final Duration LIMIT = Duration.ofMinutes(1);

  private static SimulatedRing<Kringle> ring(int members) {
    return SimulatedRing.builder().nodes(members).seed(40).start();
  }

  private static int joinedClient(SimulatedRing<Kringle> ring) {
    int client = ring.addClient();
    ring.joined(client).await();
    return client;
  }

  private static List<String> placement(SimulatedRing<Kringle> ring) {
    return ring.node(0).members().list().await().arcs().stream()
        .map(arc -> List.of(arc.from(), arc.term(), arc.leader(), arc.generation()).toString())
        .toList();
  }

  private static boolean isReady(Kringle node) {
    return node.health().await().isReady();
  }

  @Test
  void aClientOwnsNothingAndItsStartAndStopMoveNothing() {
    try (SimulatedRing<Kringle> ring = ring(3)) {
      ring.run(Duration.ofSeconds(20));
      List<String> before = placement(ring);
      Kringle client = ring.node(joinedClient(ring));
      client.store().put("bread", "rye").await();

      NodeInfo info = client.describe().await();
      assertThat(info.isClient()).isTrue();
      assertThat(info.arcs()).isEmpty();
      assertThat(client.ring().arc()).isEmpty();
      assertThat(isReady(client)).isTrue();
      for (Kringle node : List.of(client, ring.node(0))) {
        assertThat(node.members().list().await().members())
            .extracting(RingMember::id)
            .containsExactlyInAnyOrder(ring.node(0).id(), ring.node(1).id(), ring.node(2).id());
      }
      assertThat(client.locate("bread").await().hops()).hasValue(1);

      client.stop().await();
      ring.leave(joinedClient(ring)).await();
      ring.run(Duration.ofSeconds(20));
      assertThat(placement(ring)).isEqualTo(before);
    }
  }

  @Test
  void aClientThatReachesNoMemberSaysSoWhenAnOperationFails() {
    try (SimulatedRing<Kringle> ring = ring(1)) {
      Kringle client = ring.node(joinedClient(ring));
      ring.vanish(0);
      ring.run(LIMIT);

      assertThatThrownBy(() -> client.store().put("bread", "rye").await())
          .hasFieldOrPropertyWithValue("kind", KringleException.Kind.UNAVAILABLE)
          .hasMessageContaining("the client reaches no member");
    }
  }

  @Test
  void membersSendNothingToAClientThatHasVanished() {
    try (SimulatedRing<Kringle> ring = ring(3)) {
      int client = joinedClient(ring);
      String address = ring.node(client).endpoint();
      ring.node(client).store().put("bread", "rye").await();
      assertThat(linesAbout(ring, address)).isNotEmpty();
      ring.vanish(client);
      ring.run(Duration.ofSeconds(15));
      List<String> before = linesAbout(ring, address);

      ring.run(Duration.ofMinutes(2));

      assertThat(linesAbout(ring, address)).isSubsetOf(before);
    }
  }

  private static List<String> linesAbout(SimulatedRing<Kringle> ring, String address) {
    return IntStream.range(0, 3)
        .mapToObj(ring::log)
        .flatMap(List::stream)
        .filter(line -> line.contains(address))
        .toList();
  }

  @Test
  void aClientMakesAnIdleRingNoticeThatTheLeaderHasVanished() {
    try (SimulatedRing<Kringle> ring = ring(5)) {
      Kringle client = ring.node(joinedClient(ring));
      List<MemberChange> changes = new ArrayList<>();
      client.members().listen(changes::add);
      ring.run(Duration.ofSeconds(20));
      client.store().put("bread", "rye").await();
      String leader = client.locate("bread").await().replica().leader().orElseThrow();
      assertThat(changes).hasSize(5);
      Duration start = ring.now();

      ring.vanish(
          IntStream.range(0, 5)
              .filter(i -> ring.node(i).id().equals(leader))
              .findAny()
              .orElseThrow());
      client.store().put("bread", "wheat").await();

      assertThat(ring.now().minus(start)).isLessThan(Duration.ofSeconds(5));
      ring.await(() -> changes.size() == 6, Duration.ofSeconds(3));
      assertThat(changes.get(5).member().id()).isEqualTo(leader);
      assertThat(changes.get(5).kind()).isEqualTo(MemberChange.Kind.DEPARTED);
    }
  }

  @Test
  void aClientRestartsWhileTheRingIsDownAndFindsItAgain() {
    try (SimulatedRing<Kringle> ring = ring(3)) {
      int client = joinedClient(ring);
      ring.node(client).store().put("bread", "rye").await();
      ring.run(Duration.ofSeconds(1));
      IntStream.range(0, 3).forEach(ring::crash);
      ring.await(() -> !isReady(ring.node(client)), Duration.ofSeconds(5));
      ring.crash(client);

      ring.restart(client);
      Kringle again = ring.get(ring.joined(client), Duration.ofSeconds(1));
      assertThat(again.health().await().problems().toString()).contains("reaches no member");
      IntStream.range(0, 3).forEach(ring::restart);

      ring.await(() -> ring.isWhole() && isReady(again), LIMIT);
      assertThat(again.store().get("bread").await().text()).contains("rye");
    }
  }

  @Test
  @Tag("long")
  void beyondOneLeafSetEachRequestGoesStraightToItsOwnerAndIsHandledOnce() {
    List<String> handled = new ArrayList<>();
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder().nodes(24).seed(40).set("ring.leaf-set-size", 6).start()) {
      for (int i = 0; i < 24; i++) {
        Kringle node = ring.node(i);
        node.services()
            .service("echo", String.class, String.class)
            .handle(text -> {
              handled.add(text);
              return node.ring().arc().orElseThrow().contains(node.ring().idOf(text)) + "";
            });
      }
      Kringle client = ring.node(joinedClient(ring));
      assertThat(client.members().list().await().members()).hasSize(24);
      client = ring.node(joinedClient(ring));
      List<String> keys = IntStream.range(0, 60).mapToObj(i -> "key" + i).toList();
      ring.lose(0.05);
      ring.duplicate(0.2);
      ring.reorder(0.2);

      for (String key : keys) {
        var echo = client.services().service("echo", String.class, String.class);
        assertThat(echo.call(key, key, CallOptions.timeout(LIMIT)).await()).isEqualTo("true");
      }

      assertThat(handled).isEqualTo(keys);
      ring.lose(0);
      ring.vanish(5);
      ring.crash(11);
      for (String key : keys) {
        client.store().put(key, "value").await();
        client.locate(key).await().hops().ifPresent(hops -> assertThat(hops).isEqualTo(1));
      }
    }
  }

  @Test
  @Tag("long")
  void manyClientsSurviveTheLossOfAllTheirSeeds() {
    try (SimulatedRing<Kringle> ring = ring(5)) {
      List<Integer> clients =
          IntStream.range(0, TestSize.of(200, 1_000)).mapToObj(i -> ring.addClient()).toList();
      clients.forEach(client -> ring.joined(client).await());
      countAll(ring, clients, 1);

      ring.leave(0).await();
      ring.leave(1).await();
      ring.crash(2);
      countAll(ring, clients, 2);

      assertThat(ring.node(3).describe().await().clockwise()).hasSize(1);
    }
  }

  private static void countAll(SimulatedRing<Kringle> ring, List<Integer> clients, long expected) {
    List<KringleFuture<Long>> counts =
        clients.stream()
            .map(client -> ring.node(client).store().increment("visits" + client, 1))
            .toList();
    assertThat(counts.stream().map(KringleFuture::await)).containsOnly(expected);
  }
}
