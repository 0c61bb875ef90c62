package io.kringle.sim.stack;

import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.faults.Fault;
import io.kringle.sim.faults.FaultKind;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** Crashes all simulated nodes of one zone at once, and restarts them later. */
record ZoneFaults(RunContext context, SimulatedCluster<StackNode> ring, StackNodeFactory stack) {
  private static final int WEIGHT = 4;

  List<Fault> kinds() {
    return Collections.nCopies(WEIGHT, new Fault(FaultKind.CRASH, this::fail));
  }

  private void fail() {
    String zone = stack.zoneOf(context.random().pick(ring.processes()).self());
    Duration outage = context.random().between(Duration.ofSeconds(1), Duration.ofSeconds(60));
    context.log("%s fails for %d ms".formatted(zone, outage.toMillis()));
    for (SimulatedProcess<StackNode> process : ring.up()) {
      if (stack.zoneOf(process.self()).equals(zone)) {
        process.vanish();
        context.after(outage, process::startIfDown);
      }
    }
  }
}
