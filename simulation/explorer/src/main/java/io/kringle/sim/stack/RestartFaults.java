package io.kringle.sim.stack;

import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.faults.Fault;
import io.kringle.sim.faults.FaultKind;
import java.time.Duration;
import java.util.List;

/**
 * Kills simulated nodes and restarts them immediately, before the other nodes react and while their
 * votes and leases are still valid.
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

  List<Fault> kinds() {
    return List.of(new Fault(FaultKind.CRASH, this::restart));
  }

  private void restart() {
    int count = context.random().between(1, MAX_VICTIMS);
    for (SimulatedProcess<StackNode> one : context.random().some(ring.up(), count)) {
      Duration after = context.random().between(SOONEST, LATEST);
      context.log("%s is killed, and will restart after %d ms".formatted(one, after.toMillis()));
      one.kill();
      context.after(after, one::startIfDown);
    }
  }
}
