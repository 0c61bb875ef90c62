package io.kringle.workloads.leases;

import io.kringle.ring.Id;
import io.kringle.sim.FaultKind;
import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.stack.StackNode;
import io.kringle.sim.workload.RunConfig;
import io.kringle.testkit.SimulatedNetwork;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Injects a fault into a simulation: pauses a lease holder for part of the lease's time to live,
 * and disconnects it meanwhile. The holder wakes up to responses that are old, and learns nothing
 * more. Random faults rarely line up this way.
 */
final class HolderFaults {

  private static final double PROBABILITY = 0.15;

  /** Lets the responses that are in flight arrive. */
  private static final Duration CUT_DELAY = Duration.ofMillis(500);

  private final RunContext context;
  private final SimulatedCluster<StackNode> ring;
  private final boolean isAllowed;
  private final long end;

  /** One holder at a time, so that the others can take over. */
  private long busyUntil;

  /** Creates the faults at the start of the run's fault phase. */
  HolderFaults(RunContext context, SimulatedCluster<StackNode> ring, RunConfig config) {
    this.context = context;
    this.ring = ring;
    isAllowed = config.faults().containsAll(List.of(FaultKind.PAUSE, FaultKind.PARTITION));
    end = context.now() + config.duration().toNanos();
  }

  /** Sometimes strands a new holder, and returns whether it does. */
  boolean maybeStrand(SimulatedProcess<StackNode> holder, Duration ttl) {
    long now = context.now();
    // After a first, short pause a renewal is due, so one is in flight when the long pause starts.
    Duration firstPause = ttl.dividedBy(5);
    Duration start = firstPause.plusNanos(1_000);
    Duration heal = start.plus(ttl).plusSeconds(1);
    if (!isAllowed
        || now < busyUntil
        || now + heal.toNanos() >= end
        || !context.random().chance(PROBABILITY)) {
      return false;
    }
    busyUntil = now + heal.toNanos();
    Duration pause = context.random().between(ttl.dividedBy(4), ttl.multipliedBy(2).dividedBy(3));
    holder.pause(firstPause);
    SimulatedNetwork network = context.simulation().network();
    context.after(
        start,
        () -> {
          context.log(
              "%s pauses for %d ms, and is cut off from the network"
                  .formatted(holder, pause.toMillis()));
          holder.pause(pause);
        });
    context.after(start.plus(CUT_DELAY), () -> forEachLink(holder, network::cut));
    context.after(heal, () -> forEachLink(holder, network::join));
    return true;
  }

  private void forEachLink(SimulatedProcess<StackNode> holder, BiConsumer<Id, Id> action) {
    for (SimulatedProcess<StackNode> other : ring.members()) {
      if (!other.equals(holder)) {
        action.accept(holder.self().id(), other.self().id());
        action.accept(other.self().id(), holder.self().id());
      }
    }
  }
}
