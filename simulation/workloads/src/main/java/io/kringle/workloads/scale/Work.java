package io.kringle.workloads.scale;

import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Generates the load of one feature on every node of the scalability simulation. Unlike the drivers
 * that look for races on a few keys, it gives each node the same work, whatever the size of the
 * ring.
 */
abstract class Work implements Driver {
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);
  private static final Duration STAGGER = Duration.ofSeconds(10);

  /** The nodes of a team share a prefix, a topic, a queue and a lock. */
  private static final int TEAM_SIZE = 10;

  final RingContext context;
  final Outcomes outcomes;
  private final ScaleFleet fleet;
  private final Duration intervalOfNode;
  private long names;

  Work(ScaleFleet fleet, Duration intervalOfNode) {
    this.fleet = fleet;
    this.intervalOfNode = intervalOfNode;
    context = fleet.context;
    outcomes = fleet.outcomes;
  }

  @Override
  public final Duration interval() {
    return intervalOfNode.dividedBy(fleet.nodes);
  }

  final String team(Application node) {
    return "team-" + fleet.slot(node) / TEAM_SIZE;
  }

  /** Returns a name that this driver has not used. */
  final String newName(String prefix) {
    return prefix + ++names;
  }

  /** Runs a task that all nodes begin with, on one after the other. */
  final void staggered(Application node, Runnable task) {
    node.after(STAGGER.multipliedBy(fleet.slot(node)).dividedBy(fleet.nodes), task);
  }

  /** Repeats an operation until it succeeds or its node departs. Every failure counts. */
  final <T> void untilSuccess(
      MeasuredOperation operation, Supplier<CompletionStage<T>> attempt, Consumer<T> next) {
    if (!operation.node().hasDeparted()) {
      outcomes.follow(
          operation,
          attempt.get(),
          next,
          () -> context.after(RETRY_DELAY, () -> untilSuccess(operation, attempt, next)));
    }
  }
}
