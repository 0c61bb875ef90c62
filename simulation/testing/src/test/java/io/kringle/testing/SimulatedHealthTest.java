package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Health;
import io.kringle.Kringle;
import io.kringle.NodeInfo;
import io.kringle.testkit.TestSize;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node says so when nothing can be read or written, for as long as that lasts, and not else. */
@Tag("long")
final class SimulatedHealthTest {
  private static final Duration SOON = Duration.ofSeconds(20);
  private static final Duration LONG = Duration.ofMinutes(5);

  private static Health health(SimulatedRing<Kringle> ring, int node) {
    return ring.get(ring.node(node).health(), SOON);
  }

  private static List<String> arcs(SimulatedRing<Kringle> ring, int node) {
    return ring.get(ring.node(node).members().list(SOON), SOON).arcs().stream()
        .map(NodeInfo.Replica::health)
        .distinct()
        .toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void theSurvivorOfTwoSaysThatItsArcsHaveNoLeader(int survivor) {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(2).seed(3).start()) {
      ring.run(SOON);
      assertThat(health(ring, survivor).problems()).isEmpty();

      ring.crash(1 - survivor);
      ring.run(LONG);

      Health alone = health(ring, survivor);
      assertThat(alone.isLive()).isTrue();
      assertThat(alone.isReady()).isFalse();
      assertThat(alone.problems())
          .isNotEmpty()
          .allMatch(
              line -> line.matches("arc .* has had no established leader for (29|30)\\d s: .*"))
          .allMatch(line -> line.contains("is this node") && line.contains("is unreachable"));
      assertThat(arcs(ring, survivor)).containsExactly("unavailable");

      ring.restart(1 - survivor);
      ring.run(SOON);
      assertThat(health(ring, survivor).problems()).isEmpty();
      assertThat(arcs(ring, survivor)).containsExactly("ok");
    }
  }

  @Test
  void lastOfThreeNodesReportsUnavailableArcs() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(4).start()) {
      ring.run(SOON);
      ring.crash(0);
      ring.crash(1);
      ring.run(LONG);

      assertThat(health(ring, 2).problems())
          .hasSameSizeAs(ring.get(ring.node(2).describe(), SOON).arcs());
      assertThat(arcs(ring, 2)).containsExactly("unavailable");
    }
  }

  @Test
  void survivorsStayHealthyButDegradedWhenOneOfThreeCrashes() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(5).start()) {
      ring.run(SOON);
      ring.crash(0);
      ring.run(LONG);

      assertThat(health(ring, 1).problems()).isEmpty();
      assertThat(health(ring, 2).problems()).isEmpty();
      assertThat(arcs(ring, 1)).containsExactly("degraded");
    }
  }

  @Test
  void nodeIsHealthyAloneAfterPeersLeavePermanently() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(2).seed(6).start()) {
      ring.run(SOON);
      ring.get(ring.node(1).leave(true, Duration.ofMinutes(1)), LONG);
      ring.run(SOON);
      ring.crash(0);
      ring.restart(0);
      ring.run(LONG);
      assertThat(health(ring, 0).problems()).isEmpty();
    }
  }

  @Test
  void restartedNodeThatReachesNoPeerReportsNotReady() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(6).start()) {
      ring.run(SOON);
      for (int node = 0; node < 3; node++) {
        ring.crash(node);
      }
      for (int node = 0; node < 3; node++) {
        for (int other = 0; other < node; other++) {
          ring.cut(node, other);
          ring.cut(other, node);
        }
      }
      for (int node = 0; node < 3; node++) {
        ring.restart(node);
      }
      ring.run(LONG);

      for (int node = 0; node < 3; node++) {
        Health alone = health(ring, node);
        assertThat(alone.isReady()).isFalse();
        assertThat(alone.problems())
            .anyMatch(line -> line.startsWith("none of the 2 peers that this node remembers"))
            .anyMatch(line -> line.contains("has had no established leader"));
        assertThat(arcs(ring, node)).containsExactly("unavailable");
      }
    }
  }

  @Test
  void aNodeInALargeRingIsReadyAndStaysSo() {
    int nodes = TestSize.of(20, 40);
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(nodes).seed(7).start()) {
      ring.run(Duration.ofMinutes(3));
      for (int node = 0; node < nodes; node++) {
        assertThat(health(ring, node).problems()).as("node %d", node).isEmpty();
      }
      ring.run(LONG);
      for (int node = 0; node < nodes; node++) {
        assertThat(health(ring, node).problems()).as("node %d", node).isEmpty();
      }
      assertThat(arcs(ring, 7)).containsExactly("ok");
    }
  }

  @Test
  void theSurvivorsWarnForAsLongAsOneOfThreeIsDead() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(7).start()) {
      ring.run(SOON);
      assertThat(health(ring, 1).warnings()).isEmpty();
      String address = ring.node(0).endpoint();
      ring.crash(0);
      ring.run(Duration.ofMinutes(1));
      assertThat(health(ring, 1).warnings())
          .anyMatch(line -> line.endsWith(address + " is dead [node-down]"));

      ring.run(LONG.multipliedBy(2));
      for (int survivor = 1; survivor <= 2; survivor++) {
        assertThat(health(ring, survivor).warnings())
            .singleElement()
            .asString()
            .matches(
                "(\\d+) of the \\1 arcs on this node are degraded: \\S+ is dead \\[arc-degraded]");
      }

      ring.restart(0);
      ring.run(SOON);
      assertThat(health(ring, 1).warnings()).isEmpty();
    }
  }

  @Test
  void theWarningsEndWhenTheDeadNodeReturns() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(8).start()) {
      ring.run(SOON);
      ring.crash(0);
      ring.run(Duration.ofMinutes(1));
      assertThat(health(ring, 2).warnings()).hasSize(2);

      ring.restart(0);
      ring.run(SOON);
      assertThat(health(ring, 2).warnings()).isEmpty();
    }
  }
}
