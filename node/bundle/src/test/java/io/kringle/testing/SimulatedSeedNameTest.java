package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.MemberList;
import io.kringle.NodeInfo;
import io.kringle.RingMember;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Complete nodes behind one unreliable seed name, whose addresses change at each start. */
@Tag("long")
class SimulatedSeedNameTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @Test
  void membersThatAllRestartAtNewAddressesKeepTheirRingAndTheirClient() {
    SimulatedRing.builder()
        .nodes(3)
        .withSeedName()
        .forSeeds(
            1,
            3,
            ring -> {
              Kringle client = ring.get(ring.joined(ring.addClient()), LIMIT);
              ring.run(Duration.ofSeconds(20));
              client.store().put("key", "before").await();

              IntStream.range(0, 3).forEach(ring::vanish);
              IntStream.range(0, 3).forEach(ring::restart);
              ring.await(ring::isWhole, LIMIT);
              ring.run(Duration.ofSeconds(20));

              assertThat(client.store().get("key").await().text()).contains("before");
              assertThat(client.store().put("key", "after").await().written()).isTrue();
              assertThat(ring.node(0).health().await().problems()).isEmpty();
            });
  }

  @Test
  void statusHasOnlyTheNewAddressOfARestartedMember() {
    try (SimulatedRing<Kringle> ring = afterRestartOfNodeOne()) {
      MemberList status = ring.node(0).members().list().await();

      assertThat(status.members()).allMatch(member -> member.state() == RingMember.State.UP);
      assertThat(ring.node(0).describe().await().arcs())
          .flatMap(NodeInfo.Replica::members)
          .contains(new NodeInfo.Member(ring.node(1).id(), ring.node(1).endpoint()));
    }
  }

  @Test
  void aReplicaRefersCallersToTheNewAddressOfARestartedMember() {
    try (SimulatedRing<Kringle> ring = afterRestartOfNodeOne()) {
      Peer follower = ring.member(0).ring().self();
      Peer moved = ring.member(1).ring().self();
      CompletableFuture<ClientMessage.NotLeader> reply = new CompletableFuture<>();

      ring.member(2)
          .instance()
          .inStep(stack ->
              stack
                  .routing()
                  .ask(
                      follower,
                      new ClientMessage.Locate(stack.ring().self().id(), Optional.empty()),
                      AskOptions.DEFAULT,
                      result -> result.map(it -> reply.complete((ClientMessage.NotLeader) it))));

      assertThat(ring.get(reply, LIMIT).others()).contains(moved);
    }
  }

  @Test
  void moreMembersWithoutDataDirectoriesThanExpectedFormOneRing() {
    Map<String, ?> pod = Map.of("seeds", List.of("kringle:7400"), "expect", 2);
    SimulatedRing.builder()
        .nodes(1)
        .withSeedName()
        .withoutDataDirectories()
        .forSeeds(
            1,
            3,
            ring -> {
              ring.crash(0);
              List<Integer> pods = IntStream.range(0, 5).mapToObj(any -> ring.add(pod)).toList();
              ring.await(ring::isWhole, LIMIT);

              assertThat(pods.stream().map(each -> ring.node(each).describe().await().ringId()))
                  .containsOnly(ring.node(1).describe().await().ringId());
            });
  }

  private static SimulatedRing<Kringle> afterRestartOfNodeOne() {
    SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).withSeedName().start();
    ring.run(Duration.ofSeconds(20));
    ring.crash(1);
    ring.restart(1);
    ring.await(ring::isWhole, LIMIT);
    ring.run(Duration.ofSeconds(10));
    return ring;
  }
}
