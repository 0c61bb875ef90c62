package io.kringle.workloads.pubsub.trees;

import io.kringle.sim.Distribution;

/**
 * The latency and the forwarding load measured in a simulation of topics' multicast trees.
 *
 * @param repeated the deliveries that were duplicated or reordered
 * @param deliveries the latencies in milliseconds, from acceptance at the root
 * @param direct the latencies of the direct path from the root, in milliseconds
 * @param copies the copies that each node sent of each message
 * @param depths the greatest depth of each node in any tree
 * @param trees the number of trees of each node, as subscriber, forwarder or root
 * @param messages the messages of all kinds that the nodes sent
 */
public record TreesReport(
    TreesPlan plan,
    long published,
    long delivered,
    long repeated,
    Distribution deliveries,
    Distribution direct,
    Distribution copies,
    Distribution depths,
    Distribution trees,
    long messages,
    double virtualSeconds,
    long traceHash) {
  private static final double MAX_STRETCH = 1.7;
  private static final int MAX_COPIES = 16;
  private static final double MAX_TREES = 5;

  public long missing() {
    return plan.deliveries() - delivered;
  }

  /** Returns the mean latency through the tree, divided by that of the direct path. */
  public double stretch() {
    return direct.mean() == 0 ? 0 : deliveries.mean() / direct.mean();
  }

  /** Returns the tree count of the busiest node, divided by the mean. */
  public double treesRatio() {
    return trees.mean() == 0 ? 0 : trees.max() / trees.mean();
  }

  public boolean meetsTargets() {
    return missing() == 0
        && repeated == 0
        && stretch() <= MAX_STRETCH
        && copies.max() <= MAX_COPIES
        && treesRatio() <= MAX_TREES;
  }
}
