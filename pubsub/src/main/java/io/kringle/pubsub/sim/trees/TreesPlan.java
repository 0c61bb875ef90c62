package io.kringle.pubsub.sim.trees;

import io.kringle.sim.CountLimits;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What a simulation of the trees of topics is to do.
 *
 * @param nodes how many form the ring, 1 to {@value #MAX_NODES}
 * @param topics how many there are, 1 to {@value #MAX_TOPICS}
 * @param subscribers of each topic, on as many nodes, 1 to as many as there are nodes; at most
 *     {@value #MAX_SUBSCRIPTIONS} in all
 * @param messages how many are published on each topic, 1 to {@value #MAX_MESSAGES}; at most
 *     {@value #MAX_DELIVERIES} deliveries in all
 * @param seed of every random choice
 * @param latencies a file with a matrix of round trips; if empty, nodes are points in a square
 */
public record TreesPlan(
    int nodes, int topics, int subscribers, int messages, long seed, Optional<Path> latencies) {
  private static final int MAX_NODES = 20_000;
  private static final int MAX_TOPICS = 10_000;
  private static final int MAX_MESSAGES = 1_000;
  private static final int MAX_SUBSCRIPTIONS = 1_000_000;
  private static final int MAX_DELIVERIES = 10_000_000;

  /** Checks the ranges. */
  public TreesPlan {
    CountLimits.check("--nodes", nodes, MAX_NODES);
    CountLimits.check("--topics", topics, MAX_TOPICS);
    CountLimits.check("--subscribers", subscribers, nodes);
    CountLimits.check("--messages", messages, MAX_MESSAGES);
    CountLimits.check("subscribers of all topics", (long) topics * subscribers, MAX_SUBSCRIPTIONS);
    CountLimits.check("deliveries", (long) topics * subscribers * messages, MAX_DELIVERIES);
  }

  /** How many subscriptions that makes. */
  public long subscriptions() {
    return (long) topics * subscribers;
  }

  /** How often a message is to be handed over. */
  public long deliveries() {
    return subscriptions() * messages;
  }
}
