package io.kringle.workloads.pubsub.trees;

import io.kringle.sim.CountLimits;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The parameters of a simulation that measures the multicast trees of topics.
 *
 * @param subscribers the number of subscribing nodes per topic
 * @param messages the number of messages per topic
 * @param latencies a matrix of round-trip times; if empty, nodes are points in a square
 */
public record TreesPlan(
    int nodes, int topics, int subscribers, int messages, long seed, Optional<Path> latencies) {
  private static final int MAX_NODES = 20_000;
  private static final int MAX_TOPICS = 10_000;
  private static final int MAX_MESSAGES = 1_000;
  private static final int MAX_SUBSCRIPTIONS = 1_000_000;
  private static final int MAX_DELIVERIES = 10_000_000;

  public TreesPlan {
    CountLimits.check("--nodes", nodes, MAX_NODES);
    CountLimits.check("--topics", topics, MAX_TOPICS);
    CountLimits.check("--subscribers", subscribers, nodes);
    CountLimits.check("--messages", messages, MAX_MESSAGES);
    CountLimits.check(
        "the number of topics times the subscribers per topic",
        (long) topics * subscribers,
        MAX_SUBSCRIPTIONS);
    CountLimits.check("deliveries", (long) topics * subscribers * messages, MAX_DELIVERIES);
  }

  public long subscriptions() {
    return (long) topics * subscribers;
  }

  public long deliveries() {
    return subscriptions() * messages;
  }
}
