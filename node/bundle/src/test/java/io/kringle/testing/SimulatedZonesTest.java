package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.MemberList;
import io.kringle.NodeInfo;
import io.kringle.RingMember;
import io.kringle.ring.placement.Zones;
import io.kringle.testkit.TestSize;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntBinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that replicas are spread over zones. Node n is in zone n modulo the number of zones. */
@Tag("long")
final class SimulatedZonesTest {
  private static final Duration SOON = Duration.ofMinutes(2);
  private static final int KEYS = 40;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, TestSize.of(2, 100));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void nineNodesInThreeZonesServeEverythingWithoutOneZone(long seed) {
    try (SimulatedRing<Kringle> ring = start(seed, 9, 3)) {
      assertThat(warnings(ring)).isEmpty();
      loseLastThirdAndServe(ring);

      awaitPlacement(ring);
      assertThat(warnings(ring)).anyMatch(line -> line.contains("unavailable if zone"));

      lastThird(ring).forEach(ring::restart);
      awaitPlacement(ring);
      assertThat(warnings(ring)).isEmpty();
      readAll(ring, "after");
    }
  }

  @Test
  void theSameLossMakesKeysUnavailableWithoutZones() {
    try (SimulatedRing<Kringle> ring = start(1, 9, 9)) {
      assertThatThrownBy(() -> loseLastThirdAndServe(ring))
          .isInstanceOfSatisfying(
              KringleException.class,
              failure -> assertThat(failure.kind()).isEqualTo(KringleException.Kind.UNAVAILABLE));
    }
  }

  @ParameterizedTest
  @MethodSource("seedsOfLargeRings")
  void aRingLargerThanALeafSetHealsWithoutOneZone(long seed) {
    try (SimulatedRing<Kringle> ring = start(seed, 21, 3)) {
      loseLastThirdAndServe(ring);
      awaitPlacement(ring);
      readAll(ring, "after");
    }
  }

  static LongStream seedsOfLargeRings() {
    return LongStream.rangeClosed(1, TestSize.of(1, 6));
  }

  @Test
  void theNextOwnerRefersCallersToDistantReplicas() {
    try (SimulatedRing<Kringle> ring = start(1, 13, 1)) {
      ring.get(ring.joined(ring.add(Map.of("zone", "b"))), SOON);
      ring.get(ring.joined(ring.add(Map.of("zone", "c"))), SOON);
      awaitPlacement(ring);
      writeAll(ring, "before");

      ring.crash(farthestFrom(ring, 13, 14));

      readAll(ring, "before");
    }
  }

  /** Returns the node, other than 0 and 1, with the most nodes between it and the given two. */
  private static int farthestFrom(SimulatedRing<Kringle> ring, int one, int other) {
    List<Integer> order =
        IntStream.range(0, ring.size())
            .boxed()
            .sorted(Comparator.comparing(node -> ring.node(node).id()))
            .toList();
    IntBinaryOperator distance =
        (from, to) -> {
          int steps = Math.abs(order.indexOf(from) - order.indexOf(to));
          return Math.min(steps, order.size() - steps);
        };
    return IntStream.range(2, ring.size())
        .boxed()
        .max(
            Comparator.comparingInt(
                node -> Math.min(distance.applyAsInt(node, one), distance.applyAsInt(node, other))))
        .orElseThrow();
  }

  @Test
  void aRollingRestartMovesNoReplica() {
    try (SimulatedRing<Kringle> ring = start(2, 9, 3)) {
      Map<String, Long> before = generations(ring);

      for (int node = 0; node < ring.size(); node++) {
        ring.get(ring.stop(node), SOON);
        ring.run(Duration.ofSeconds(12));
        ring.restart(node);
        ring.get(ring.joined(node), SOON);
        awaitPlacement(ring);
      }

      assertThat(generations(ring)).containsAllEntriesOf(before);
    }
  }

  @Test
  void aReplacedVoterIsRemovedBeforeTheNextReplicaIsCopied() {
    try (SimulatedRing<Kringle> ring = start(3, 6, 3)) {
      IntStream.range(0, 6).forEach(node -> ring.add(Map.of("zone", "z" + node % 3)));

      for (int sample = 0; sample < 60; sample++) {
        assertThat(list(ring).arcs())
            .noneMatch(arc -> arc.members().size() > 3 && !arc.learners().isEmpty());
      }
      awaitPlacement(ring);
    }
  }

  @Test
  void twoZonesCauseAWarningUntilAThirdIsAdded() {
    try (SimulatedRing<Kringle> ring = start(1, 3, 2)) {
      assertThat(warnings(ring))
          .containsOnly(
              "some keys would be unavailable if zone z0 failed, because it holds too many of their"
                  + " replicas: add nodes in another zone, or correct kringle.zone"
                  + " [zone-critical]");
      assertThat(ring.get(ring.node(0).metrics(), SOON))
          .contains("kringle_ring_zones 2", "kringle_replication_critical_zones 1");

      ring.get(ring.joined(ring.add(Map.of("zone", "z2"))), SOON);
      awaitPlacement(ring);

      assertThat(warnings(ring)).isEmpty();
    }
  }

  @Test
  void oneZoneCausesNoWarningAndNeitherDoTwoNodes() {
    try (SimulatedRing<Kringle> laptop = start(1, 3, 1);
        SimulatedRing<Kringle> pair = start(1, 2, 2)) {
      assertThat(warnings(laptop)).isEmpty();
      assertThat(warnings(pair)).isEmpty();
    }
  }

  private static SimulatedRing<Kringle> start(long seed, int nodes, int zones) {
    SimulatedRing<Kringle> ring =
        SimulatedRing.builder().nodes(1).seed(seed).set("zone", "z0").inlineHandlers().start();
    for (int node = 1; node < nodes; node++) {
      ring.get(ring.joined(ring.add(Map.of("zone", "z" + node % zones))), SOON);
    }
    awaitPlacement(ring);
    // Lets the arcs that the joins have left behind merge.
    ring.run(Duration.ofSeconds(10));
    return ring;
  }

  private static IntStream lastThird(SimulatedRing<Kringle> ring) {
    return IntStream.range(0, ring.size()).filter(node -> node % 3 == 2);
  }

  private static void loseLastThirdAndServe(SimulatedRing<Kringle> ring) {
    writeAll(ring, "before");
    ring.get(ring.node(0).topics().publish("news", "before"), SOON);
    ring.get(ring.node(0).tasks().queue("jobs", String.class).enqueue("before"), SOON);

    if (ring.seed() % 2 == 1) {
      lastThird(ring).forEach(ring::crash);
    } else {
      // The first requests reveal silent nodes. Adjacent ones are found dead one by one, which may
      // outlast the timeout of those requests.
      lastThird(ring).forEach(ring::vanish);
      IntStream.range(0, KEYS).forEach(key -> ring.node(1).store().get("key" + key));
      ring.run(Duration.ofSeconds(4));
    }

    readAll(ring, "before");
    writeAll(ring, "after");
    assertThat(ring.get(ring.node(1).topics().publish("news", "after"), SOON).sequence())
        .isEqualTo(2);
    StringBuilder done = new StringBuilder();
    ring.node(1).tasks().queue("jobs", String.class).work(task -> done.append(task));
    ring.await(() -> done.toString().equals("before"), SOON);
  }

  private static void writeAll(SimulatedRing<Kringle> ring, String value) {
    IntStream.range(0, KEYS)
        .mapToObj(key -> ring.node(0).store().put("key" + key, value))
        .toList()
        .forEach(write -> ring.get(write, SOON));
  }

  private static void readAll(SimulatedRing<Kringle> ring, String value) {
    IntStream.range(0, KEYS)
        .mapToObj(key -> ring.node(1).store().get("key" + key))
        .toList()
        .forEach(read -> assertThat(ring.get(read, SOON).text()).contains(value));
  }

  private static MemberList list(SimulatedRing<Kringle> ring) {
    return ring.get(ring.node(0).members().list(), SOON);
  }

  private static List<String> warnings(SimulatedRing<Kringle> ring) {
    return list(ring).reports().stream()
        .flatMap(node -> node.vitals().health().warnings().stream())
        .toList();
  }

  private static Map<String, Long> generations(SimulatedRing<Kringle> ring) {
    return list(ring).arcs().stream()
        .collect(Collectors.toMap(NodeInfo.Replica::number, NodeInfo.Replica::generation));
  }

  /** Waits until each arc has three running replicas, in as many zones as are running. */
  private static void awaitPlacement(SimulatedRing<Kringle> ring) {
    long running = IntStream.range(0, ring.size()).filter(ring::isUp).count();
    ring.await(
        () -> {
          ring.run(Duration.ofSeconds(1));
          MemberList list = list(ring);
          List<RingMember> nodes =
              list.reports().stream()
                  .map(NodeInfo::member)
                  .sorted(Comparator.comparing(RingMember::id))
                  .toList();
          return nodes.size() == running
              && list.arcs().stream().allMatch(arc -> isPlaced(arc, nodes, running == ring.size()));
        },
        SOON);
  }

  /** While nodes are down, an arc may keep members that are spread as well as the nearest. */
  private static boolean isPlaced(NodeInfo.Replica arc, List<RingMember> nodes, boolean exactly) {
    List<String> ids = nodes.stream().map(RingMember::id).toList();
    int owner = arc.leader().map(ids::indexOf).orElse(-1);
    if (owner < 0 || !arc.health().equals("ok")) {
      return false;
    }
    List<RingMember> desired = Zones.replicas(nodes, owner, 3, 8, RingMember::zone);
    Set<String> members =
        arc.members().stream().map(NodeInfo.Member::id).collect(Collectors.toSet());
    List<RingMember> actual = nodes.stream().filter(node -> members.contains(node.id())).toList();
    return members.size() == desired.size()
        && actual.size() == desired.size()
        && (exactly ? actual.containsAll(desired) : zones(actual) == zones(desired));
  }

  private static long zones(List<RingMember> nodes) {
    return nodes.stream().map(RingMember::zone).distinct().count();
  }
}
