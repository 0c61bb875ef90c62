package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.codec.KryoCodec;
import io.kringle.common.Result;
import io.kringle.node.config.StackConfig;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.ring.membership.Ring;
import io.kringle.ring.membership.RingMessage;
import io.kringle.ring.placement.EvenIds;
import io.kringle.storage.memory.MemoryStorage;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Complete simulated nodes ask their ring for ids, as real nodes do. */
final class IdAssignerTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final long SEED = Long.getLong("kringle.test.seed", 42);

  private final Codec codec = new KryoCodec(Schemas.all());
  private final SplittableRandom random = new SplittableRandom(SEED);
  private final Map<Id, NodeStack> members = new TreeMap<>();
  private UnaryOperator<Message> network = UnaryOperator.identity();
  private final Simulation simulation =
      new Simulation(SEED, message -> codec.decodeSent(codec.encode(network.apply(message))));
  private int hosts;

  private Peer newcomer() {
    return new Peer(Id.random(random), new Endpoint("host" + hosts++, 7400), 1);
  }

  private NodeStack start(Peer peer) {
    List<NodeStack> made = new ArrayList<>();
    simulation.start(
        peer,
        world -> {
          MemoryStorage storage =
              new MemoryStorage(task -> world.after(Duration.ZERO, task), 1L << 30);
          made.add(
              new NodeStack(
                  world, codec, peer, StackConfig.DEFAULT, storage, new RememberedPeers()));
          return made.get(0);
        });
    return made.get(0);
  }

  private List<Endpoint> anySeed() {
    return List.of(
        List.copyOf(members.values()).get(random.nextInt(members.size())).ring().self().endpoint());
  }

  private void join(Peer peer) {
    NodeStack node = start(peer);
    if (members.isEmpty()) {
      node.lifecycle().create(Id.ZERO, List.of(), created -> members.put(peer.id(), node));
    } else {
      node.lifecycle().join(anySeed(), joined -> members.put(peer.id(), node));
    }
  }

  private void await(int size) {
    assertThat(simulation.runUntil(() -> members.size() == size, LIMIT)).isTrue();
  }

  private List<Peer> found(int founders) {
    List<Peer> peers = new ArrayList<>();
    for (int rank = 0; rank < founders; rank++) {
      Peer peer = newcomer();
      peers.add(new Peer(EvenIds.founder(rank, founders, peer.id()), peer.endpoint(), 1));
      join(peers.get(rank));
      await(rank + 1);
    }
    simulation.run(Duration.ofSeconds(10));
    return peers;
  }

  private Id request(Peer peer, List<Endpoint> seeds, int expected) {
    List<Result<Id>> replies = new ArrayList<>();
    ((Ring) start(peer).ring()).requestId(seeds, expected, replies::add);
    assertThat(simulation.runUntil(() -> !replies.isEmpty(), LIMIT)).isTrue();
    simulation.kill(peer.id());
    return ((Result.Ok<Id>) replies.get(0)).value();
  }

  private Id request(Peer peer) {
    return request(peer, anySeed(), 0);
  }

  /** Starts nodes within 300 ms, so that some ask while others join. */
  private void grow(int count) {
    int size = members.size() + count;
    for (int i = 0; i < count; i++) {
      Peer peer = newcomer();
      simulation.at(
          Duration.ofMillis(random.nextInt(300)),
          () ->
              ((Ring) start(peer).ring())
                  .requestId(
                      anySeed(),
                      0,
                      reply ->
                          simulation.at(
                              Duration.ZERO,
                              () -> {
                                simulation.kill(peer.id());
                                join(new Peer(((Result.Ok<Id>) reply).value(), peer.endpoint(), 2));
                              })));
    }
    await(size);
  }

  private void growEvenly(int founders, int size) {
    found(founders);
    while (members.size() < size) {
      grow(Math.min(size - members.size(), random.nextInt(2, 8)));
      simulation.run(Duration.ofSeconds(15));
      int count = members.size();
      double led =
          Arrays.stream(EvenIds.ledShares(List.copyOf(members.keySet()))).max().orElseThrow();
      double stored =
          members.values().stream().mapToDouble(IdAssignerTest::stored).max().orElseThrow();
      assertThat(led * count)
          .as("led share of %d, seed %d", count, SEED)
          .isLessThan(count <= 10 ? 1.4001 : 1.7);
      assertThat(stored * count / 3).as("stored share of %d, seed %d", count, SEED).isLessThan(1.4);
      members.values().forEach(NodeStack::checkInvariants);
    }
  }

  private static double stored(NodeStack node) {
    return node.records().arcs().stream()
        .mapToDouble(each -> each.arc().to().minus(each.arc().from()).fraction())
        .sum();
  }

  @Test
  @Tag("integration")
  void nodesThatJoinAtOnceThroughDifferentSeedsGetEvenShares() {
    growEvenly(1, 20);
  }

  @Test
  void idsStayEvenlySpacedAsRingGrowsFromThreeFounders() {
    growEvenly(3, 12);
  }

  @Test
  @Tag("long")
  void idsStayEvenlySpacedAsRingGrowsFromFiveToHundred() {
    growEvenly(5, 100);
  }

  private static boolean isNear(Id one, Id other) {
    return one.distanceTo(other).fraction() < 0.01;
  }

  @Test
  void aReservationSurvivesANewAssignerAndThenExpires() {
    found(2);
    join(new Peer(EvenIds.at(0.21, Id.random(random)), newcomer().endpoint(), 1));
    await(3);
    Peer slow = newcomer();
    Id reserved = request(slow);
    assertThat(request(slow)).isEqualTo(reserved);
    assertThat(reserved.fraction()).isBetween(0.49, 0.51);
    // The founders are at 0.25 and 0.75. This node takes over id 0.
    join(new Peer(EvenIds.at(0.8, Id.random(random)), newcomer().endpoint(), 1));
    await(4);
    Id next = request(newcomer());
    assertThat(next.distanceTo(reserved).fraction()).isGreaterThan(0.4);
    assertThat(request(newcomer()).distanceTo(next).fraction()).isGreaterThan(0.1);

    simulation.run(Duration.ofMinutes(3));
    assertThat(request(newcomer()).fraction()).isBetween(0.49, 0.51);
  }

  @Test
  void idOfStoppedMemberIsReusedOnlyByNewNodeAtSameAddress() {
    Peer stopped = found(4).get(2);
    members
        .remove(stopped.id())
        .lifecycle()
        .stop(() -> simulation.at(Duration.ZERO, () -> simulation.kill(stopped.id())));
    simulation.run(Duration.ofSeconds(30));

    assertThat(request(newcomer()).distanceTo(stopped.id()).fraction()).isGreaterThan(0.1);
    simulation.run(Duration.ofMinutes(3));
    Id replacement = request(new Peer(Id.random(random), stopped.endpoint(), 2));
    assertThat(isNear(replacement, stopped.id())).isTrue();
  }

  @Test
  void lateFounderKeepsPlannedIdOnlyIfPositionIsFree() {
    List<Endpoint> seeds =
        IntStream.range(0, 5).mapToObj(n -> new Endpoint("host" + n, 7400)).toList();
    List<Peer> founders =
        IntStream.range(0, 5)
            .mapToObj(n -> new Peer(EvenIds.founder(n, 5, Id.random(random)), seeds.get(n), 1))
            .toList();
    for (int n = 0; n < 3; n++) {
      join(founders.get(n));
      await(n + 1);
    }
    assertThat(request(founders.get(3), seeds, 3)).isEqualTo(founders.get(3).id());

    join(new Peer(EvenIds.at(0.88, Id.random(random)), new Endpoint("other", 7400), 1));
    await(4);
    assertThat(isNear(request(founders.get(4), seeds, 3), founders.get(4).id())).isFalse();
  }

  @Test
  void aSeedThatAssignsNoIdsLeavesTheIdAsItIs() {
    found(3);
    network =
        message ->
            message instanceof RingMessage.JoinRequest sent
                ? new RingMessage.JoinRequest(
                    sent.joiner(), sent.hopsLeft(), sent.path(), Optional.empty())
                : message;
    Peer peer = newcomer();

    assertThat(request(peer)).isEqualTo(peer.id());
    assertThat(members.values()).allMatch(node -> !node.ring().leafSet().contains(peer.id()));
  }

  @Test
  void aSectorHoldsTheIdsWithTheLeadingBitsOfTheJoiner() {
    NodeMessage.IdClaim joiner =
        new NodeMessage.IdClaim(EvenIds.at(0.8, Id.MAX), new Endpoint("a", 1), "");

    assertThat(new NodeMessage.AssignId(joiner, 0, 0).sector()).isEqualTo(Arc.CIRCLE);
    assertThat(new NodeMessage.AssignId(joiner, 0, 2).sector())
        .isEqualTo(new Arc(EvenIds.at(0.75, Id.ZERO), Id.ZERO));
  }
}
