package io.kringle.sim.topics;

import io.kringle.sim.CountLimits;
import io.kringle.sim.seeds.SeedPlan;

/**
 * What an exploration of topics is to do.
 *
 * @param seeds which, and what happens to their rings
 * @param subscribers how many there are, 1 to {@value #MAX_SUBSCRIBERS}
 * @param topics how many they and the publishers share, 1 to {@value #MAX_TOPICS}
 * @param messages how many are published in a run, about, 1 to {@value #MAX_MESSAGES}; and a
 *     quarter as many anycasts
 */
public record TopicsPlan(SeedPlan seeds, int subscribers, int topics, int messages) {
  /** The most subscribers. */
  public static final int MAX_SUBSCRIBERS = 1_000;

  /** The most topics. */
  public static final int MAX_TOPICS = 100;

  /** The most messages; less than what a topic keeps, so that all can be read again in the end. */
  public static final int MAX_MESSAGES = 5_000;

  /** Checks the ranges. */
  public TopicsPlan {
    CountLimits.check("--subscribers", subscribers, MAX_SUBSCRIBERS);
    CountLimits.check("--topics", topics, MAX_TOPICS);
    CountLimits.check("--messages", messages, MAX_MESSAGES);
  }
}
