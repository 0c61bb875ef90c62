package io.kringle.workloads.scale;

import io.kringle.ring.Arc;
import io.kringle.sim.SeededRandom;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What the workloads of the scalability simulation share: time, choices, nodes and outcomes. */
final class ScaleContext {
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  private final Simulation simulation;
  private final SeededRandom random;
  private final Outcomes outcomes;

  /** The nodes that have joined and not departed. */
  private final List<ScaleNode> members = new ArrayList<>();

  private boolean isWorking = true;
  private long names;

  ScaleContext(Simulation simulation) {
    this.simulation = simulation;
    // The ring draws its ids from the complement of the seed, and the network from the seed.
    random = new SeededRandom(simulation.seed() * 31 + 17);
    outcomes = new Outcomes(simulation::now);
  }

  Simulation simulation() {
    return simulation;
  }

  SeededRandom random() {
    return random;
  }

  Outcomes outcomes() {
    return outcomes;
  }

  List<ScaleNode> members() {
    return Collections.unmodifiableList(members);
  }

  ScaleNode anyMember() {
    return random.pick(members);
  }

  void joined(ScaleNode node) {
    members.add(node);
  }

  void departed(ScaleNode node, List<Arc> stored) {
    node.depart();
    members.remove(node);
    outcomes.departed(stored);
  }

  /** Returns a name that the run has not used. */
  String newName(String prefix) {
    return prefix + ++names;
  }

  /** Ends all repeated tasks. */
  void stopWork() {
    isWorking = false;
  }

  /** Runs a task at an interval, from a random phase on, while the node and the work last. */
  void every(ScaleNode node, Duration interval, Runnable task) {
    every(interval, () -> !node.hasDeparted(), task);
  }

  /** Runs a task of the whole ring at an interval, from a random phase on, while the work lasts. */
  void every(Duration interval, Runnable task) {
    every(interval, () -> true, task);
  }

  private void every(Duration interval, BooleanSupplier isWanted, Runnable task) {
    Duration phase = Duration.ofNanos((long) random.upTo((double) interval.toNanos()));
    simulation.at(phase, () -> repeat(interval, isWanted, task));
  }

  private void repeat(Duration interval, BooleanSupplier isWanted, Runnable task) {
    if (isWorking && isWanted.getAsBoolean()) {
      task.run();
      simulation.at(interval, () -> repeat(interval, isWanted, task));
    }
  }

  /** Repeats an operation until it succeeds or its node departs. Every failure counts. */
  <T> void untilSuccess(
      MeasuredOperation operation, Supplier<CompletionStage<T>> attempt, Consumer<T> next) {
    if (!operation.node().hasDeparted()) {
      outcomes.follow(
          operation,
          attempt.get(),
          next,
          () -> simulation.at(RETRY_DELAY, () -> untilSuccess(operation, attempt, next)));
    }
  }
}
