package io.kringle.cli.sim;

import io.kringle.sim.Report;
import io.kringle.workloads.pubsub.trees.TreesPlan;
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
  private int topics = 1;

  @Option(
      names = "--subscribers",
      paramLabel = "M",
      description = "The number of nodes that subscribe to each topic. Default: all.")
  private @Nullable Integer subscribers;

  @Option(
      names = "--messages",
      paramLabel = "K",
      description = "The number of messages per topic, 1 to 1000. Default: ${DEFAULT-VALUE}.")
  private int messages = 10;

  @Override
  TreesSimulation prepare() throws IOException {
    int perTopic = subscribers == null ? nodes : subscribers;
    return new TreesSimulation(
        new TreesPlan(nodes, topics, perTopic, messages, network.seed, network.latencies()));
  }

  @Override
  boolean run(TreesSimulation simulation, Report report) {
    TreesPlan plan = simulation.plan();
    phase("joined", nodes, simulation::form);
    phase("subscribed", plan.subscriptions(), simulation::subscribe);
    phase("delivered", plan.deliveries(), simulation::publish);
    return simulation.describe(report);
  }
}
