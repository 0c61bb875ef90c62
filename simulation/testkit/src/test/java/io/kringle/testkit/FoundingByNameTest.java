package io.kringle.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.ring.membership.Ring;
import io.kringle.ring.membership.RingConfig;
import io.kringle.ring.membership.RingMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Simulated nodes that start together behind one seed name create exactly one ring. */
class FoundingByNameTest {
  private static final Endpoint NAME = new Endpoint("kringle", 7400);
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private final List<Ring> rings = new ArrayList<>();
  private final List<Id> created = new ArrayList<>();
  private Simulation simulation;
  private SplittableRandom random;
  private List<Peer> pods;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, TestSize.of(7, 20));
  }

  /** The guarantee that depends neither on the answers nor on the network. */
  @ParameterizedTest
  @MethodSource("seeds")
  void fewerThanTwiceTheExpectedNodesNeverCreateTwoRings(long seed) {
    start(seed, 5, 3);
    answer(this::some);
    simulation.network().lose(0.1);
    simulation.network().duplicate(0.1);
    for (int period = 0; period < 6; period++) {
      simulation.network().heal();
      // Two groups that share one node, which they may both ask for its vote.
      List<Id> order = new ArrayList<>(pods.stream().map(Peer::id).toList());
      order.remove(random.nextInt(order.size()));
      simulation.network().partition(order.subList(0, 2), order.subList(2, 4));
      simulation.run(Duration.ofSeconds(random.nextInt(5, 20)));
    }
    assertThat(created).hasSizeLessThan(2);

    simulation.network().heal();
    simulation.network().lose(0);
    answer(pod -> addresses(0, 5));
    assertOneRing();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aCandidateThatIsCutOffAfterCreatingItsRingKeepsItsVoters(long seed) {
    start(seed, 3, 2);
    answer(pod -> addresses(0, 3));
    assertThat(simulation.runUntil(() -> !created.isEmpty(), LIMIT)).isTrue();
    Id founder = rings.stream().filter(Ring::isActive).findFirst().orElseThrow().self().id();
    simulation.network().partition(List.of(founder), pods.stream().map(Peer::id).toList());
    simulation.run(Duration.ofMinutes(1));

    simulation.network().heal();
    assertOneRing();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void twiceTheExpectedNodesThatFirstSeeDisjointHalvesCreateOneRing(long seed) {
    start(seed, 6, 3);
    answer(pod -> pod < 3 ? addresses(0, 3) : addresses(3, 6));
    simulation.run(Duration.ofSeconds(7));
    answer(pod -> addresses(0, 6));

    assertOneRing();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void oneAddressInOneAnswerConnectsTwoHalves(long seed) {
    start(seed, 6, 3);
    answer(pod -> pod < 3 ? addresses(0, 3) : addresses(pod == 3 ? 2 : 3, 6));

    assertOneRing();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void nodesThatSeeNothingOrOnlyThemselvesForAWhileCreateOneRing(long seed) {
    start(seed, 7, 2);
    answer(pod -> pod % 2 == 0 ? addresses(pod, pod + 1) : List.of());
    simulation.run(Duration.ofSeconds(40));
    assertThat(created).isEmpty();
    simulation.dns().publishUnreliably(NAME, () -> addresses(0, 7));

    assertOneRing();
  }

  private void start(long seed, int count, int expected) {
    simulation = new Simulation(seed, message -> message);
    random = new SplittableRandom(seed);
    pods =
        IntStream.range(0, count)
            .mapToObj(pod -> new Peer(Id.random(random), new Endpoint("10.0.0." + pod, 7400), 1))
            .toList();
    for (Peer pod : pods) {
      simulation.at(Duration.ofMillis(random.nextInt(2_000)), () -> start(pod, expected));
    }
  }

  private void start(Peer pod, int expected) {
    simulation.start(
        pod,
        world -> {
          RingConfig config = RingConfig.DEFAULT.withJoinTimeout(Duration.ofHours(1));
          Ring ring = new Ring(world, config, pod, new RememberedPeers());
          Id own = Id.random(random);
          rings.add(ring);
          ring.found(
              own,
              List.of(NAME),
              expected,
              entered -> ring.ringId().filter(own::equals).ifPresent(created::add));
          return new Node(ring);
        });
  }

  private void answer(IntFunction<List<Endpoint>> ofPod) {
    simulation.dns().publish(NAME, asker -> ofPod.apply(pods.indexOf(asker)));
  }

  private List<Endpoint> addresses(int from, int to) {
    return pods.subList(from, to).stream().map(Peer::endpoint).toList();
  }

  private List<Endpoint> some(int asker) {
    return pods.stream()
        .filter(pod -> pod.equals(pods.get(asker)) || random.nextInt(3) == 0)
        .map(Peer::endpoint)
        .toList();
  }

  private void assertOneRing() {
    simulation.runUntil(
        () -> rings.size() == pods.size() && rings.stream().allMatch(Ring::isActive), LIMIT);

    assertThat(created).hasSize(1);
    assertThat(rings).allSatisfy(ring -> assertThat(ring.ringId()).contains(created.get(0)));
  }

  private record Node(Ring ring) implements Inbound {
    @Override
    public void received(Peer from, Message message) {
      ring.received(from, (RingMessage) message);
      ring.checkInvariants();
    }

    @Override
    public void unreachable(Peer peer, String reason) {
      ring.unreachable(peer, reason);
    }

    @Override
    public void contactFailed(Endpoint endpoint, String reason) {
      ring.contactFailed(endpoint, reason);
    }
  }
}
