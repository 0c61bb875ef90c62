package io.kringle.cli.sim;

import io.kringle.workloads.pubsub.trees.TreesPlan;
import io.kringle.workloads.pubsub.trees.TreesReport;
import io.kringle.workloads.pubsub.trees.TreesSimulation;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Runs {@code sim trees}, which measures the multicast trees of topics in a large simulated ring.
 */
@Command(
    name = "trees",
    description = {
      "Form a ring, subscribe nodes to topics, publish, and measure the latency from "
          + "the node that leads each topic to its subscribers.",
      "Exits 1 if a message is lost or delivered twice. Also exits 1 if the mean latency exceeds"
          + " 1.7 times that of a direct message, if a node sends more than 16 copies of a message,"
          + " or if a node relays more than 5 times as many topics as the average node."
    },
    mixinStandardHelpOptions = true)
final class SimTreesCommand extends SimulationCommand<TreesSimulation> {
  private static final int DEFAULT_TOPICS = 1;
  private static final int DEFAULT_MESSAGES = 10;

  @Mixin private final NetworkOptions network = new NetworkOptions();

  @Option(
      names = "--nodes",
      required = true,
      paramLabel = "N",
      description = "The number of nodes, 1 to 20000.")
  private int nodes;

  @Option(
      names = "--topics",
      paramLabel = "T",
      description = "The number of topics, 1 to 10000. Default: ${DEFAULT-VALUE}.")
  private int topics = DEFAULT_TOPICS;

  @Option(
      names = "--subscribers",
      paramLabel = "M",
      description = "The number of nodes that subscribe to each topic. Default: all.")
  private @Nullable Integer subscribers;

  @Option(
      names = "--messages",
      paramLabel = "K",
      description = "The number of messages per topic, 1 to 1000. Default: ${DEFAULT-VALUE}.")
  private int messages = DEFAULT_MESSAGES;

  @Override
  TreesSimulation prepare() throws IOException {
    int perTopic = subscribers == null ? nodes : subscribers;
    return new TreesSimulation(
        new TreesPlan(nodes, topics, perTopic, messages, network.seed, network.latencies()));
  }

  @Override
  boolean run(TreesSimulation simulation, SimReport report) {
    TreesPlan plan = simulation.plan();
    phase("joined", nodes, simulation::form);
    phase("subscribed", plan.subscriptions(), simulation::subscribe);
    phase("delivered", plan.deliveries(), simulation::publish);
    TreesReport result = simulation.report();
    report
        .add("nodes", nodes, "")
        .add("topics", topics, "")
        .add("subscribers", plan.subscribers(), "per topic")
        .add("published", result.published(), "")
        .add("delivered", result.delivered(), "")
        .add("missing", result.missing(), "")
        .add("repeated", result.repeated(), "deliveries that were duplicated or reordered")
        .add(
            "delivery_ms_mean",
            result.deliveries().mean(),
            "latency from the topic's leader to a subscriber")
        .add("delivery_ms_p50", result.deliveries().p50(), "")
        .add("delivery_ms_p99", result.deliveries().p99(), "")
        .add(
            "direct_ms_mean",
            result.direct().mean(),
            "latency of a direct message from the leader to a subscriber")
        .add(
            "stretch",
            result.stretch(),
            "mean delivery latency divided by that of a direct message")
        .add(
            "copies_max",
            (int) result.copies().max(),
            "most copies of one message that a single node sent")
        .add("tree_depth_max", (int) result.depths().max(), "")
        .add("trees_per_node_mean", result.trees().mean(), "")
        .add("trees_per_node_max", (int) result.trees().max(), "")
        .add(
            "trees_ratio",
            result.treesRatio(),
            "topics relayed by the busiest node, divided by the mean per node")
        .add("targets_met", result.meetsTargets(), "")
        .traffic(result.messages(), result.virtualSeconds())
        .wallTime()
        .peakHeap()
        .traceHash(result.traceHash());
    return result.meetsTargets();
  }
}
