package io.kringle.workloads.pubsub.trees;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.Distribution;
import io.kringle.testkit.TestSize;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * The marks of topics on large rings (docs/internals/performance.md) in a size that fits a build:
 * 300 nodes instead of 5 000, and drawn latencies instead of measured ones. How slow a tree is
 * depends on where its root and the first 16 children happen to be: single trees of such rings had
 * a stretch of 1.28 to 2.21. So it is the mean of eight that is looked at; those of four rings were
 * 1.58 to 1.72.
 */
@Tag("long")
@Isolated("its rings fill the heap")
class TopicTreePerformanceTargetsTest {
  private static final int NODES = 300;
  private static final int TREES = 8;

  /**
   * A ring whose nodes come fifty a second, and lead their arcs within a minute: with four seeds
   * that took 22 to 46 seconds.
   */
  private static TreesReport run(int nodes, int topics, int subscribers) throws IOException {
    TreesPlan plan = new TreesPlan(nodes, topics, subscribers, 1, 1, Optional.empty());
    TreesRing ring = new TreesRing(plan);
    ring.form(joined -> {});
    assertThat(Duration.ofNanos(ring.simulation().now())).isLessThan(Duration.ofMinutes(1));
    TreesSimulation simulation = new TreesSimulation(plan, ring);
    simulation.subscribe(confirmed -> {});
    simulation.publish(delivered -> {});
    return simulation.report();
  }

  @Test
  void ringWideTopicLatencyIsUnderTwiceDirectLatency() throws IOException {
    TreesReport report = run(NODES, TREES, NODES);
    assertThat(report.published()).isEqualTo(TREES);
    assertThat(report.missing()).isZero();
    assertThat(report.repeated()).isZero();
    assertThat(report.copies().max()).isBetween(2.0, 16.0);
    assertThat(report.depths().max()).isLessThanOrEqualTo(6);
    assertThat(report.stretch()).isBetween(1.0, 1.9);
    assertThat(report.treesRatio()).isEqualTo(1.0);
  }

  @Test
  void manyTopicsShareTheNodesEvenly() throws IOException {
    int topics = TestSize.of(40, 100);
    TreesReport report = run(topics * 3 / 2, topics, 20);
    assertThat(report.published()).isEqualTo(topics);
    assertThat(report.missing()).isZero();
    assertThat(report.copies().max()).isBetween(2.0, 16.0);
    assertThat(report.trees().mean()).isGreaterThan(5);
    assertThat(report.treesRatio()).isBetween(1.0, 5.0);
    assertThat(report.meetsTargets()).isTrue();
  }

  @Test
  void reportFailsIfAnyTargetIsMissed() {
    assertThat(report(2, 0, 170, 16, 50).meetsTargets()).isTrue();
    assertThat(report(1, 0, 170, 16, 50).meetsTargets()).as("a message is missing").isFalse();
    assertThat(report(2, 1, 170, 16, 50).meetsTargets()).as("one came twice").isFalse();
    assertThat(report(2, 0, 171, 16, 50).meetsTargets()).as("they are slow").isFalse();
    assertThat(report(2, 0, 170, 17, 50).meetsTargets()).as("too many copies").isFalse();
    assertThat(report(2, 0, 170, 16, 51).meetsTargets()).as("a node in many trees").isFalse();
  }

  private static TreesReport report(
      long delivered, long repeated, double millis, int copies, int trees) {
    return new TreesReport(
        new TreesPlan(10, 1, 2, 1, 1, Optional.empty()),
        1,
        delivered,
        repeated,
        Distribution.of(List.of(millis)),
        Distribution.of(List.of(100)),
        Distribution.of(List.of(copies)),
        Distribution.of(List.of(1)),
        new Distribution(10, 10, 10, 10, trees),
        0,
        0,
        0);
  }
}
