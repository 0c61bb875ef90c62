package io.kringle.workloads.pubsub.trees;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.Report;
import io.kringle.testkit.TestSize;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * The marks of topics on large rings (docs/internals/performance.md) in a size that fits a build:
 * at most 300 nodes instead of 5 000, and drawn latencies instead of measured ones. How slow a tree
 * is depends on where its root and the first 16 children happen to be: single trees of such rings
 * had a stretch of 1.28 to 2.21. So it is the mean of eight that is looked at; those of four rings
 * were 1.58 to 1.72.
 */
@Tag("long")
@Isolated("its rings fill the heap")
class TopicTreePerformanceTargetsTest {
  private static final int NODES = TestSize.of(120, 300);
  private static final int TREES = 8;

  /**
   * A ring whose nodes come fifty a second, and lead their arcs within a minute: with four seeds
   * that took 22 to 46 seconds.
   */
  private static Report run(int nodes, int topics, int subscribers) throws IOException {
    TreesPlan plan = new TreesPlan(nodes, topics, subscribers, 1, 1, Optional.empty());
    TreesSimulation simulation = new TreesSimulation(plan);
    simulation.form(joined -> {});
    assertThat(simulation.elapsed()).isLessThan(Duration.ofMinutes(1));
    simulation.subscribe(confirmed -> {});
    simulation.publish(delivered -> {});
    Report report = new Report();
    simulation.describe(report);
    return report;
  }

  @Test
  void ringWideTopicLatencyIsUnderTwiceDirectLatency() throws IOException {
    Report report = run(NODES, TREES, NODES);
    assertThat(report.number("published")).isEqualTo(TREES);
    assertThat(report.number("missing")).isZero();
    assertThat(report.number("repeated")).isZero();
    assertThat(report.number("copies_max")).isBetween(2.0, 16.0);
    assertThat(report.number("tree_depth_max")).isLessThanOrEqualTo(6);
    assertThat(report.number("stretch")).isBetween(1.0, 1.9);
    assertThat(report.number("trees_ratio")).isEqualTo(1.0);
  }

  @Test
  void manyTopicsShareTheNodesEvenly() throws IOException {
    int topics = TestSize.of(40, 100);
    Report report = run(topics * 3 / 2, topics, 20);
    assertThat(report.number("published")).isEqualTo(topics);
    assertThat(report.number("missing")).isZero();
    assertThat(report.number("copies_max")).isBetween(2.0, 16.0);
    assertThat(report.number("trees_per_node_mean")).isGreaterThan(5);
    assertThat(report.number("trees_ratio")).isBetween(1.0, 5.0);
    assertThat(report.values()).containsEntry("targets_met", true);
  }

  @Test
  void reportFailsIfAnyTargetIsMissed() {
    assertThat(meetsTargets(0, 0, 1.7, 16, 5.0)).isTrue();
    assertThat(meetsTargets(1, 0, 1.7, 16, 5.0)).as("a message is missing").isFalse();
    assertThat(meetsTargets(0, 1, 1.7, 16, 5.0)).as("one came twice").isFalse();
    assertThat(meetsTargets(0, 0, 1.71, 16, 5.0)).as("they are slow").isFalse();
    assertThat(meetsTargets(0, 0, 1.7, 17, 5.0)).as("too many copies").isFalse();
    assertThat(meetsTargets(0, 0, 1.7, 16, 5.1)).as("a node in many trees").isFalse();
  }

  private static boolean meetsTargets(
      int missing, int repeated, double stretch, int copies, double treesRatio) {
    return TreesSimulation.meetsTargets(
        new Report()
            .add("missing", missing)
            .add("repeated", repeated)
            .add("stretch", stretch)
            .add("copies_max", copies)
            .add("trees_ratio", treesRatio));
  }
}
