package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.LeaveProgress;
import io.kringle.NodeInfo;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that leaves for good goes only when others keep what it kept. */
@Tag("long")
final class LeaveTest {
  private static final Duration SOON = Duration.ofSeconds(10);
  private static final Duration LATER = Duration.ofMinutes(3);
  private static final int KEYS = 20;

  private static SimulatedRing<Kringle> ring(int nodes) {
    SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(nodes).seed(5).start();
    ring.run(Duration.ofSeconds(30));
    for (int i = 0; i < KEYS; i++) {
      ring.get(ring.node(0).store().put("key " + i, "value " + i), SOON);
    }
    ring.run(Duration.ofSeconds(10));
    return ring;
  }

  private static void assertEverythingIsThere(SimulatedRing<Kringle> ring, int node) {
    for (int i = 0; i < KEYS; i++) {
      assertThat(ring.get(ring.node(node).store().get("key " + i), SOON).text())
          .contains("value " + i);
    }
  }

  @Test
  void leaveHandsOverReplicasAndNodeRejoinsAsNewMember() {
    try (SimulatedRing<Kringle> ring = ring(5)) {
      String leaver = ring.node(2).id();
      ring.get(ring.leave(2), LATER);

      assertThat(ring.isUp(2)).isFalse();
      for (int node : new int[] {0, 1, 3, 4}) {
        assertThat(ring.get(ring.node(node).describe(), SOON).arcs())
            .allSatisfy(arc -> assertThat(arc.members()).hasSize(3))
            .flatExtracting(NodeInfo.Replica::members)
            .extracting(NodeInfo.Member::id)
            .doesNotContain(leaver);
      }
      assertEverythingIsThere(ring, 0);

      ring.restart(2);
      ring.get(ring.joined(2), SOON);
      ring.run(Duration.ofMinutes(1));
      assertThat(ring.get(ring.node(2).describe(), SOON).arcs()).isNotEmpty();
      assertEverythingIsThere(ring, 2);
    }
  }

  @Test
  void aForcedLeaveTimesOutWhileNoOtherNodeIsReachable() {
    try (SimulatedRing<Kringle> ring = ring(3)) {
      ring.crash(1);
      ring.crash(2);
      ring.run(Duration.ofSeconds(30));

      assertThatThrownBy(() -> ring.get(ring.node(0).leave(true, Duration.ofSeconds(20)), LATER))
          .hasMessageContaining("none is reachable");
      assertThat(ring.isUp(0)).isTrue();
    }
  }

  @Test
  void aNodeThatLeavesBeforeItsFirstReplicaArrivesIsNotExpectedBack() {
    try (SimulatedRing<Kringle> ring = ring(3)) {
      int newcomer = ring.add();
      ring.get(ring.joined(newcomer), SOON);
      IntStream.range(0, newcomer).forEach(member -> ring.cut(member, newcomer));
      ring.run(Duration.ofMillis(200));
      assertThat(ring.get(ring.node(newcomer).describe(), SOON).arcs()).isEmpty();
      assertThat(learners(ring)).isNotEmpty();

      ring.get(ring.leave(newcomer), SOON);
      ring.run(Duration.ofSeconds(2));
      assertThat(learners(ring)).isEmpty();
    }
  }

  private static List<NodeInfo.Member> learners(SimulatedRing<Kringle> ring) {
    return ring.get(ring.node(0).describe(), SOON).arcs().stream()
        .flatMap(arc -> arc.learners().stream())
        .toList();
  }

  @Test
  void refusesUnforcedLeaveThatWouldLeaveTooFewReplicas() {
    try (SimulatedRing<Kringle> ring = ring(3)) {
      assertThatThrownBy(() -> ring.get(ring.leave(1), SOON))
          .isInstanceOf(KringleException.class)
          .hasMessageContaining("only 2 nodes would remain, but each record needs 3 replicas");
      assertThat(ring.get(ring.node(1).leaveProgress(), SOON).state())
          .isEqualTo(LeaveProgress.State.NOT_LEAVING);

      ring.get(ring.node(1).leave(true, Duration.ofMinutes(1)), LATER);
      assertThat(ring.isUp(1)).isFalse();
      assertEverythingIsThere(ring, 0);
      ring.get(ring.node(0).leave(true, Duration.ofMinutes(1)), LATER);
      assertEverythingIsThere(ring, 2);

      assertThatThrownBy(() -> ring.get(ring.node(2).leave(true, Duration.ofMinutes(1)), LATER))
          .hasMessageContaining("this is the only node");
      assertEverythingIsThere(ring, 2);
    }
  }

  @Test
  void concurrentLeavesNeverGoBelowReplicaCount() {
    try (SimulatedRing<Kringle> ring = ring(5)) {
      List<CompletableFuture<Void>> leaving =
          Stream.of(0, 2, 4).map(node -> ring.leave(node).toCompletableFuture()).toList();
      ring.await(() -> leaving.stream().allMatch(CompletableFuture::isDone), LATER);

      List<CompletableFuture<Void>> refused =
          leaving.stream().filter(CompletableFuture::isCompletedExceptionally).toList();
      assertThat(refused).hasSize(1);
      assertThat(refused.get(0))
          .failsWithin(Duration.ZERO)
          .withThrowableThat()
          .withMessageContaining("only 2 nodes would remain, but each record needs 3 replicas");
      ring.run(Duration.ofMinutes(1));
      assertThat(ring.get(ring.node(1).describe(), SOON).arcs())
          .allSatisfy(arc -> assertThat(arc.members()).hasSize(3));
      assertEverythingIsThere(ring, 1);
    }
  }

  @Test
  void leaveReportsProgressAndCanBeCancelled() {
    try (SimulatedRing<Kringle> ring = ring(5)) {
      Kringle leaver = ring.node(3);
      CompletableFuture<Void> left =
          leaver.leave(false, Duration.ofMinutes(1)).toCompletableFuture();
      LeaveProgress begun = ring.get(leaver.leaveProgress(), SOON);
      assertThat(begun.state()).isEqualTo(LeaveProgress.State.DRAINING);
      assertThat(begun.arcs()).isPositive().isEqualTo(begun.initialArcs());

      LeaveProgress stays = ring.get(leaver.cancelLeave(), SOON);
      assertThat(stays.state()).isEqualTo(LeaveProgress.State.STAYS);
      assertThat(stays.detail()).contains("cancelled");
      assertThat(left).isCompletedExceptionally();
      ring.run(Duration.ofMinutes(2));
      assertThat(ring.isUp(3)).isTrue();
      assertThat(ring.get(leaver.describe(), SOON).arcs()).isNotEmpty();
      assertEverythingIsThere(ring, 3);
    }
  }

  @Test
  void nodeStaysIfHandoverTimesOut() {
    try (SimulatedRing<Kringle> ring = ring(5)) {
      Kringle leaver = ring.node(3);
      assertThatThrownBy(() -> ring.get(leaver.leave(false, Duration.ofMillis(10)), SOON))
          .isInstanceOfSatisfying(
              KringleException.class,
              late -> assertThat(late.kind()).isEqualTo(KringleException.Kind.TIMEOUT));
      assertThat(ring.get(leaver.leaveProgress(), SOON).state())
          .isEqualTo(LeaveProgress.State.STAYS);
      ring.run(Duration.ofMinutes(1));
      assertThat(ring.isUp(3)).isTrue();
    }
  }

  @Test
  void leaveCompletesWhenReplacementNodeStops() {
    try (SimulatedRing<Kringle> ring = ring(5)) {
      IntStream.range(1, 5).forEach(node -> ring.slowDisk(node, Duration.ofMillis(100)));
      KringleFuture<Void> left = ring.node(0).leave(false, Duration.ofMinutes(1));
      ring.await(() -> IntStream.range(1, 5).anyMatch(node -> isLearner(ring, node)), SOON);
      int heir = IntStream.range(1, 5).filter(node -> isLearner(ring, node)).min().orElseThrow();

      ring.slowDisk(heir, Duration.ofSeconds(5));
      ring.stop(heir);

      ring.get(left, LATER);
    }
  }

  @Test
  void stuckLeaveDoesNotReaddNodeToArcsAlreadyHandedOver() {
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder().nodes(3).seed(5).set("replicas", 1).start()) {
      ring.run(Duration.ofSeconds(30));
      ring.slowDisk(1, LATER);
      KringleFuture<Void> left = ring.node(0).leave(false, Duration.ofSeconds(30));

      while (!left.toCompletableFuture().isDone()) {
        assertThat(isLearner(ring, 0)).isFalse();
        ring.run(Duration.ofMillis(5));
      }

      assertThat(left.toCompletableFuture()).isCompletedExceptionally();
    }
  }

  private static boolean isLearner(SimulatedRing<Kringle> ring, int node) {
    return ring.get(ring.node(node).describe(), SOON).arcs().stream()
        .flatMap(arc -> arc.learners().stream())
        .anyMatch(learner -> learner.id().equals(ring.node(node).id()));
  }
}
