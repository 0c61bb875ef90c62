package io.kringle.sim.stack;

import io.kringle.replication.Recovery;
import io.kringle.replication.UnavailableArc;
import io.kringle.ring.Result;
import io.kringle.sim.ExploreProcess;
import io.kringle.sim.ExploreRing;
import io.kringle.sim.ExploreStage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs {@code arc recover} where a node's health asks for it, once the faults are over. Any other
 * arc without a leader is left alone, and fails the run. The checks for lost writes still apply.
 */
final class SimulatedOperator {
  /** Longer than a member needs to return after the faults, and shorter than the time to heal. */
  private static final Duration INTERVAL = Duration.ofSeconds(30);

  /** Longer than a recovery takes, so that two never run at the same time. */
  private static final Duration BETWEEN_COMMANDS = Duration.ofSeconds(3);

  private final ExploreStage stage;
  private final ExploreRing<StackNode> ring;
  private int issued;

  SimulatedOperator(ExploreStage stage, ExploreRing<StackNode> ring) {
    this.stage = stage;
    this.ring = ring;
  }

  void begin() {
    stage.simulation().at(INTERVAL, this::look);
  }

  /** Visits the nodes that report a blocked arc in turn; all but the best replica refuse. */
  private void look() {
    List<Runnable> commands = new ArrayList<>();
    for (ExploreProcess<StackNode> process : ring.awake()) {
      StackNode node = process.node().orElseThrow();
      for (UnavailableArc arc : node.unserved()) {
        if (arc.isBlocked() && arc.duration().compareTo(INTERVAL) >= 0) {
          commands.add(() -> node.recover(arc.number(), result -> report(process, arc, result)));
        }
      }
    }
    if (!commands.isEmpty()) {
      commands.get(issued++ % commands.size()).run();
    }
    stage.simulation().at(BETWEEN_COMMANDS, this::look);
  }

  private void report(ExploreProcess<StackNode> at, UnavailableArc arc, Result<Recovery> result) {
    if (result.fold(Recovery::recovered, failure -> false)) {
      stage.story().tell("the operator recovers %s at %s".formatted(arc.arc(), at));
    }
  }
}
