package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.testkit.TestSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** An operator who waits only for readiness replaces all nodes, and the ring loses nothing. */
@Tag("long")
final class RollingUpdateTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration QUICK = Duration.ofSeconds(3);
  private static final int KEYS = 30;

  enum Disks {
    KEPT,
    KEPT_BUT_LEAVING,
    THROWN_AWAY,
    ABSENT
  }

  enum Update {
    ADD_THEN_STOP,
    STOP_THEN_ADD,
    IN_PLACE,
    IN_PLACE_WITH_NEW_ID
  }

  private static SimulatedRingBuilder<Kringle> builder(Disks disks, int nodes) {
    SimulatedRingBuilder<Kringle> builder = SimulatedRing.builder().nodes(nodes).seed(nodes);
    return switch (disks) {
      case ABSENT -> builder.withoutDataDirectories();
      case KEPT_BUT_LEAVING -> builder.set("on-stop", "leave");
      case KEPT, THROWN_AWAY -> builder;
    };
  }

  private static SimulatedRing<Kringle> filled(SimulatedRingBuilder<Kringle> builder) {
    SimulatedRing<Kringle> ring = builder.start();
    up(ring).forEach(node -> awaitReady(ring, node));
    for (int i = 0; i < KEYS; i++) {
      ring.node(0).store().put("key " + i, "value " + i).await();
    }
    return ring;
  }

  private static List<Integer> up(SimulatedRing<Kringle> ring) {
    return IntStream.range(0, ring.size()).filter(ring::isUp).boxed().toList();
  }

  private static boolean isReady(SimulatedRing<Kringle> ring, int node) {
    return ring.node(node).health().await().isReady();
  }

  private static void awaitReady(SimulatedRing<Kringle> ring, int node) {
    ring.get(ring.joined(node), LIMIT);
    awaitReadiness(ring, node, LIMIT);
  }

  /** A check of health is expensive, so the checks become rarer while the wait lasts. */
  private static void awaitReadiness(SimulatedRing<Kringle> ring, int node, Duration limit) {
    Duration begun = ring.now();
    while (!isReady(ring, node)) {
      Duration waited = ring.now().minus(begun);
      assertThat(waited).as("the wait for node %d: %s", node, ring).isLessThan(limit);
      ring.run(waited.dividedBy(TestSize.of(20, 1_000)).plusMillis(10));
    }
  }

  private static void assertAllKeys(SimulatedRing<Kringle> ring) {
    Kringle node = ring.node(up(ring).get(0));
    for (int i = 0; i < KEYS; i++) {
      assertThat(node.store().get("key " + i).await().text()).contains("value " + i);
    }
  }

  private static void replace(SimulatedRing<Kringle> ring, int old, Disks disks, Update update) {
    if (update == Update.ADD_THEN_STOP) {
      awaitReady(ring, ring.add());
    }
    ring.get(ring.stop(old), LIMIT);
    if (update == Update.STOP_THEN_ADD) {
      awaitReady(ring, ring.add());
    } else if (update != Update.ADD_THEN_STOP) {
      if (update == Update.IN_PLACE_WITH_NEW_ID) {
        ring.loseDiskAndId(old);
      } else if (disks == Disks.THROWN_AWAY) {
        ring.loseDisk(old);
      }
      ring.restart(old);
      awaitReady(ring, old);
    }
  }

  /** The small size has each combination of disks and update in one of the rings of 2, 3 and 5. */
  static List<Arguments> updates() {
    List<Arguments> all = new ArrayList<>(updatesOf(1).toList());
    all.addAll(
        TestSize.sample(3, Stream.of(2, 3, 5).flatMap(RollingUpdateTest::updatesOf).toList()));
    return all;
  }

  private static Stream<Arguments> updatesOf(int nodes) {
    List<Arguments> all = new ArrayList<>();
    all.add(Arguments.of(nodes, Disks.KEPT, Update.IN_PLACE));
    all.add(Arguments.of(nodes, Disks.KEPT_BUT_LEAVING, Update.IN_PLACE));
    for (Update update : Update.values()) {
      if (nodes > 1 || update == Update.ADD_THEN_STOP) {
        all.add(Arguments.of(nodes, Disks.THROWN_AWAY, update));
        all.add(Arguments.of(nodes, Disks.ABSENT, update));
      }
    }
    return all.stream();
  }

  @ParameterizedTest
  @MethodSource("updates")
  void twoUpdatesInARowLoseNothing(int nodes, Disks disks, Update update) {
    try (SimulatedRing<Kringle> ring = filled(builder(disks, nodes))) {
      for (int round = 0; round < 2; round++) {
        up(ring).forEach(old -> replace(ring, old, disks, update));
        assertAllKeys(ring);
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"THROWN_AWAY", "ABSENT"})
  void allOldNodesMayStopAtOnceWhenTheNewOnesAreReady(Disks disks) {
    try (SimulatedRing<Kringle> ring = filled(builder(disks, 3))) {
      List<Integer> old = up(ring);
      old.forEach(any -> awaitReady(ring, ring.add()));

      old.stream().map(ring::stop).toList().forEach(stop -> ring.get(stop, LIMIT));

      assertAllKeys(ring);
    }
  }

  @Test
  void stopsWithoutNewNodesHaveTheAbsentVotersReplaced() {
    try (SimulatedRing<Kringle> ring = filled(builder(Disks.THROWN_AWAY, 5))) {
      List.of(0, 1, 2).forEach(node -> ring.get(ring.stop(node), LIMIT));

      assertAllKeys(ring);
    }
  }

  @Test
  void aNodeWithoutADiskHandsOverToTheLastSurvivorOfACrash() {
    try (SimulatedRing<Kringle> ring = filled(builder(Disks.ABSENT, 3))) {
      ring.crash(0);

      ring.get(ring.stop(1), LIMIT);

      assertAllKeys(ring);
    }
  }

  @Test
  void aNewMemberIsReadyOnlyWhenItVotesInAllItsArcs() {
    try (SimulatedRing<Kringle> ring = filled(slowTransfers(Disks.KEPT, 3))) {
      ring.get(ring.stop(0), LIMIT);
      int added = ring.add();
      ring.get(ring.joined(added), LIMIT);

      ring.await(() -> isReady(ring, added), Duration.ofMinutes(4));

      ring.crash(1);
      assertAllKeys(ring);
    }
  }

  private static SimulatedRingBuilder<Kringle> slowTransfers(Disks disks, int nodes) {
    return builder(disks, nodes)
        .set("replication.transfer.bytes-per-second", 20)
        .set("replication.transfer.chunk-bytes", 20);
  }

  @Test
  void stopThatTimesOutReportsDataAtRisk() {
    try (SimulatedRing<Kringle> ring =
        filled(slowTransfers(Disks.KEPT, 4).set("stop-timeout", "1s"))) {
      ring.get(ring.stop(0), LIMIT);

      assertThatThrownBy(() -> ring.get(ring.stop(1), LIMIT))
          .isInstanceOfSatisfying(
              KringleException.class,
              failure -> assertThat(failure.kind()).isEqualTo(KringleException.Kind.TIMEOUT))
          .hasMessageContaining("have no majority without this node")
          .hasMessageContaining("kringle.stop-timeout");
      assertThat(ring.isUp(1)).isFalse();
      assertThat(ring.log(1)).anyMatch(line -> line.contains("stop-at-risk"));
    }
  }

  static List<Arguments> rings() {
    return TestSize.sample(
        2,
        Stream.of(1, 2, 3, 5, 9)
            .flatMap(nodes ->
                Stream.of(Disks.KEPT, Disks.KEPT_BUT_LEAVING, Disks.ABSENT)
                    .map(disks -> Arguments.of(nodes, disks)))
            .toList());
  }

  @ParameterizedTest
  @MethodSource("rings")
  void aWholeRingStopsQuicklyAtOnce(int nodes, Disks disks) {
    try (SimulatedRing<Kringle> ring = filled(builder(disks, nodes))) {
      Duration begun = ring.now();
      List<KringleFuture<Void>> stops = up(ring).stream().map(ring::stop).toList();
      stops.forEach(stop -> ring.get(stop, QUICK));

      assertThat(ring.now().minus(begun)).isLessThan(QUICK);
      assertReturnsWithItsDisks(ring, disks);
    }
  }

  @ParameterizedTest
  @MethodSource("rings")
  void aWholeRingStopsQuicklyOneByOne(int nodes, Disks disks) {
    try (SimulatedRing<Kringle> ring = filled(builder(disks, nodes))) {
      up(ring).forEach(node -> ring.get(ring.stop(node), QUICK));

      assertReturnsWithItsDisks(ring, disks);
    }
  }

  private static void assertReturnsWithItsDisks(SimulatedRing<Kringle> ring, Disks disks) {
    if (disks != Disks.ABSENT) {
      IntStream.range(0, ring.size()).forEach(ring::restart);
      up(ring).forEach(node -> awaitReady(ring, node));
      assertAllKeys(ring);
    }
  }
}
