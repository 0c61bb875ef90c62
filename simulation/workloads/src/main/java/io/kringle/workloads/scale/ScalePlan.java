package io.kringle.workloads.scale;

import io.kringle.sim.CountLimits;
import java.time.Duration;
import java.util.List;

/**
 * The parameters of a {@link ScaleSimulation}, which measures what a node costs in a large ring.
 *
 * @param duration the measured virtual time
 * @param churn the percentage of the nodes that are replaced in each minute
 * @param maxConnections the setting {@code transport.max-connections} of every node
 * @param work the kinds of work that every node does
 */
public record ScalePlan(
    int nodes,
    long seed,
    Duration duration,
    double churn,
    int maxConnections,
    List<WorkKind> work) {
  private static final int MIN_NODES = 5;
  private static final int MAX_NODES = 10_000;
  private static final int MAX_CHURN = 20;

  /** Validates the parameters. */
  public ScalePlan {
    CountLimits.check("--nodes", nodes, MIN_NODES, MAX_NODES);
    CountLimits.check("--duration", duration, Duration.ofHours(1));
    if (!(churn >= 0 && churn <= MAX_CHURN)) {
      throw new IllegalArgumentException(
          "--churn must be between 0 and " + MAX_CHURN + ", was " + churn);
    }
    work = work.stream().distinct().sorted().toList();
  }
}
