package io.kringle.sim.stack;

import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.faults.Fault;
import io.kringle.sim.faults.FaultKind;
import java.time.Duration;
import java.util.List;

/**
 * A process is killed, and its supervisor starts it again at once: before the others have done
 * anything about it, and while what it has promised them still counts.
 */
final class RestartFaults {
  private static final Duration SOONEST = Duration.ofMillis(5);
  private static final Duration LATEST = Duration.ofMillis(300);
  private static final int MAX_VICTIMS = 3;

  private final RunContext context;
  private final SimulatedCluster<StackNode> ring;

  RestartFaults(RunContext context, SimulatedCluster<StackNode> ring) {
    this.context = context;
    this.ring = ring;
  }

  /** What may happen. */
  List<Fault> kinds() {
    return List.of(new Fault(FaultKind.CRASH, this::restart));
  }

  private void restart() {
    int count = context.random().between(1, MAX_VICTIMS);
    for (SimulatedProcess<StackNode> one : context.random().some(ring.up(), count)) {
      Duration after = context.random().between(SOONEST, LATEST);
      context.log().add("%s is killed, and back after %d ms".formatted(one, after.toMillis()));
      one.kill();
      context.simulation().at(after, one::startIfDown);
    }
  }
}
