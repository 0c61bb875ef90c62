package io.kringle.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Health;
import io.kringle.Kringle;
import io.kringle.NodeInfo;
import io.kringle.RecoveryConsent;
import io.kringle.RingHealth;
import io.kringle.node.VirtualRing;
import io.kringle.replication.Backups;
import io.kringle.replication.Edit;
import io.kringle.replication.Write;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The health of a node names what its ring has lost. */
final class MemberHealthTest {
  private static Health health(VirtualRing ring, int node) {
    return ring.get(ring.node(node).health());
  }

  @Test
  void aCompleteRingHasNoFindings() {
    assertThat(health(new VirtualRing(3), 0))
        .isEqualTo(new Health(true, true, List.of(), List.of(), List.of(), List.of()));
  }

  @ParameterizedTest
  @CsvSource({
    "1, 3, only one replica, run at least three nodes",
    "2, 3, only two replicas, run at least three nodes",
    "2, 2, only two replicas, set kringle.replicas to 3"
  })
  void fewerThanThreeReplicasAreALastingRisk(
      int members, int replicas, String risk, String remedy) {
    Health health = health(new VirtualRing(members, Map.of("replicas", replicas)), 0);

    assertThat(health.isReady()).isTrue();
    assertThat(health.risks())
        .singleElement()
        .asString()
        .contains(risk, remedy, RingHealth.LASTING);
  }

  @Test
  void thirdNodeThatIsBeingFilledIsAPassingRisk() {
    Map<String, Object> slow =
        Map.of(
            "replication.transfer.bytes-per-second", 100, "replication.transfer.chunk-bytes", 100);
    VirtualRing ring = new VirtualRing(2, slow);
    for (int i = 0; i < 100; i++) {
      ring.put("key" + i, "v".repeat(1_000));
    }
    ring.add();
    ring.run(10);

    assertThat(health(ring, 0).risks())
        .containsExactly("replicas are missing or catching up [replicas-catching-up]");
  }

  @Test
  void runningNodeIsNotReadyWhileItsReplicaIsCopiedAgain() {
    Map<String, Object> slow =
        Map.of(
            "replication.transfer.bytes-per-second", 1000, "replication.transfer.chunk-bytes", 100);
    VirtualRing ring = new VirtualRing(3, slow);
    for (int i = 0; i < 300; i++) {
      ring.put("key" + i, "v".repeat(1_000));
    }
    assertThat(health(ring, 2).isReady()).isTrue();
    ring.simulation().network().partition(List.of(ring.id(0), ring.id(1)), List.of(ring.id(2)));
    ring.run(30);
    // More than the log that is kept for an absent member.
    for (int i = 0; i < 100; i++) {
      ring.put("key", i + "v".repeat(250_000));
    }
    ring.simulation().network().heal();

    assertThat(
            ring.simulation()
                .runUntil(ring.stack(2).replication()::lacksRecords, VirtualRing.LIMIT))
        .isTrue();
    // The other arcs find their leaders again.
    ring.run(15);
    assertThat(health(ring, 2).isReady()).isFalse();
    assertThat(health(ring, 2).problems()).singleElement().asString().contains("copied again");
    assertThat(health(ring, 0).isReady()).isTrue();

    ring.run(600);
    assertThat(health(ring, 2).isReady()).isTrue();
  }

  @Test
  void fewerReplicasThanConfiguredAreAWarning() {
    assertThat(health(new VirtualRing(3, Map.of("replicas", 5)), 0).warnings())
        .containsExactly(
            "keys have 3 replicas, but kringle.replicas is 5: add nodes [too-few-replicas]");
  }

  @Test
  void anOldIntentIsAProblemThatNamesItsKey() {
    VirtualRing ring = new VirtualRing(3, Map.of("replicas", 1));
    String locked = keyOf(ring, 0);
    Edit prepare = new Edit.Prepare(1, keyOf(ring, 2), List.of(), false);
    ring.crash(2);
    ring.stack(0).records().write(Write.of(locked, prepare), VirtualRing.LIMIT, written -> {});

    ring.run(10);
    assertThat(health(ring, 0).problems()).noneMatch(line -> line.contains(locked));
    ring.run(10);
    assertThat(health(ring, 0).problems())
        .anyMatch(line -> line.matches(".* has locked the key '" + locked + "' for \\d+ s; .*"));
  }

  private static String keyOf(VirtualRing ring, int node) {
    return IntStream.range(0, 1_000)
        .mapToObj(number -> "key " + number)
        .filter(key -> ring.stack(node).ring().owns(Id.ofKey(key)))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void theSurvivorsOfOneFailureAreReadyAndWarn() {
    VirtualRing ring = new VirtualRing(3);
    ring.crash(2);
    ring.run(60);

    Health health = health(ring, 0);
    assertThat(health.isReady()).isTrue();
    assertThat(health.problems()).isEmpty();
    assertThat(health.risks())
        .containsExactly("replicas are missing or catching up [replicas-catching-up]");
    assertThat(health.warnings())
        .satisfiesExactly(
            line -> assertThat(line).endsWith(ring.node(2).endpoint() + " is dead [node-down]"),
            line ->
                assertThat(line).matches("(\\d+) of the \\1 arcs on this node are degraded: .*"));
  }

  @Test
  void aNodeWithoutAMajorityIsNotReadyUntilItsArcsAreRecovered() {
    VirtualRing ring = new VirtualRing(2);
    Kringle node = ring.node(0);
    ring.crash(1);
    ring.run(120);

    assertThat(health(ring, 0).isReady()).isFalse();
    assertThat(health(ring, 0).problems())
        .isNotEmpty()
        .allSatisfy(line ->
            assertThat(line)
                .contains(
                    "has had no established leader",
                    node.endpoint() + " is this node",
                    ring.node(1).endpoint() + " is unreachable"));

    for (NodeInfo.Replica arc : ring.get(node.describe()).arcs()) {
      assertThat(ring.get(node.recover(arc.number(), RecoveryConsent.DRY_RUN)).recovered())
          .isFalse();
      assertThat(ring.get(node.recover(arc.number(), RecoveryConsent.LOSE_WRITES)).recovered())
          .isTrue();
    }
    ring.run(10);
    assertThat(health(ring, 0).isReady()).isTrue();
    assertThat(health(ring, 0).actions()).singleElement().asString().endsWith("[possible-loss]");

    ring.get(node.dismissLoss());
    assertThat(health(ring, 0).actions()).isEmpty();
  }

  @Test
  void aSetAsideReplicaNamesItsCommandsAndWarnsOnlyOfActualGaps() {
    assertThat(MemberHealth.setAside(42, new Backups.SetAside(Arc.CIRCLE, false)))
        .contains("--set-aside 000000000000002a", "arc discard 000000000000002a")
        .doesNotContain("unreadable");
    assertThat(MemberHealth.setAside(42, new Backups.SetAside(Arc.CIRCLE, true)))
        .contains("unreadable or not yet copied, and is missing in the backup");
  }

  @Test
  void aClientIsReadyOnlyWhileItReachesAMember() {
    VirtualRing ring = new VirtualRing(1);
    ring.addClient();
    assertThat(health(ring, 1).isReady()).isTrue();

    ring.crash(0);
    ring.run(60);

    assertThat(health(ring, 1).isLive()).isTrue();
    assertThat(health(ring, 1).isReady()).isFalse();
  }
}
