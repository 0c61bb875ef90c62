package io.kringle.workloads.leases;

import io.kringle.sim.FaultKind;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import java.time.Duration;
import java.util.List;

/**
 * Injects a fault into a simulation: pauses a lease holder for part of the lease's time to live,
 * and disconnects it meanwhile. The holder wakes up to responses that are old, and learns nothing
 * more. Random faults rarely line up this way.
 */
final class HolderFaults {

  private static final double PROBABILITY = 0.15;

  /** Lets the responses that are in flight arrive. */
  private static final Duration CUT_DELAY = Duration.ofMillis(500);

  private final RingContext context;
  private final boolean isAllowed;

  /** One holder at a time, so that the others can take over. */
  private long busyUntil;

  HolderFaults(RingContext context) {
    this.context = context;
    isAllowed =
        !context.hasOperator()
            && context.config().faults().containsAll(List.of(FaultKind.PAUSE, FaultKind.PARTITION));
  }

  /** Sometimes strands a new holder, and returns whether it does. */
  boolean maybeStrand(SimulatedMachine holder, Duration ttl) {
    long now = context.now();
    // After a first, short pause a renewal is due, so one is in flight when the long pause starts.
    Duration firstPause = ttl.dividedBy(5);
    Duration start = firstPause.plusNanos(1_000);
    Duration heal = start.plus(ttl).plusSeconds(1);
    if (!isAllowed
        || context.haveFaultsEnded()
        || now < busyUntil
        || now + heal.toNanos() >= context.faultEndNanos()
        || !context.random().chance(PROBABILITY)) {
      return false;
    }
    busyUntil = now + heal.toNanos();
    Duration pause = context.random().between(ttl.dividedBy(4), ttl.multipliedBy(2).dividedBy(3));
    holder.pause(firstPause);
    context.after(
        start,
        () -> {
          context.log(
              "%s pauses for %d ms, and is cut off from the network"
                  .formatted(holder, pause.toMillis()));
          holder.pause(pause);
        });
    Duration cut = start.plus(CUT_DELAY);
    context.after(cut, () -> context.fleet().cutOff(holder, heal.minus(cut)));
    return true;
  }
}
