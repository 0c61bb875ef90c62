package io.kringle.sim.stack;

import io.kringle.common.Result;
import io.kringle.replication.Recovery;
import io.kringle.replication.UnavailableArc;
import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Simulates an administrator who forces key ranges back into service after they have lost most of
 * their replicas. The operator runs {@code arc recover} after the faults, wherever a node's health
 * asks for it. Any other arc without a leader fails the run. The checks for lost writes still
 * apply.
 */
final class SimulatedOperator {
  /** Longer than a member needs to return after the faults, and shorter than the time to heal. */
  private static final Duration INTERVAL = Duration.ofSeconds(30);

  /** Longer than a recovery takes, so that two never run at the same time. */
  private static final Duration COMMAND_INTERVAL = Duration.ofSeconds(3);

  private final RunContext context;
  private final SimulatedCluster<StackNode> ring;
  private int issued;

  SimulatedOperator(RunContext context, SimulatedCluster<StackNode> ring) {
    this.context = context;
    this.ring = ring;
  }

  void begin() {
    context.after(INTERVAL, () -> context.every(COMMAND_INTERVAL, this::poll));
  }

  /** Visits the nodes that report a blocked arc in turn; all but the best replica refuse. */
  private void poll() {
    List<Runnable> commands = new ArrayList<>();
    for (SimulatedProcess<StackNode> process : ring.awake()) {
      StackNode node = process.runningNode();
      for (UnavailableArc arc : node.unserved()) {
        if (arc.isBlocked() && arc.duration().compareTo(INTERVAL) >= 0) {
          commands.add(() -> node.recover(arc.number(), result -> report(process, arc, result)));
        }
      }
    }
    if (!commands.isEmpty()) {
      commands.get(issued++ % commands.size()).run();
    }
  }

  private void report(SimulatedProcess<StackNode> at, UnavailableArc arc, Result<Recovery> result) {
    if (result.fold(Recovery::recovered, failure -> false)) {
      context.log(
          "the simulated operator recovers the key range %s, which lost its majority, from the replica on %s"
              .formatted(arc.arc(), at));
    }
  }
}
