package io.kringle.sim.faults;

import io.kringle.sim.FaultKind;
import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Cuts the power of simulated machines: one, several or all, whether or not their nodes run. They
 * return in any order.
 */
record PowerFaults(RingContext context, Fleet ring) {
  private static final Duration MIN_OUTAGE = Duration.ofMillis(10);
  private static final Duration MAX_OUTAGE = Duration.ofSeconds(15);

  /** The machines of one rack do not fail in the same instant. */
  private static final Duration MIN_SPREAD = Duration.ofMillis(1);

  private static final Duration MAX_SPREAD = Duration.ofMillis(100);

  List<Fault> kinds() {
    return List.of(
        new Fault(FaultKind.POWER_CUT, () -> cut(1)),
        new Fault(FaultKind.POWER_CUT, () -> cut(context.faultRandom().between(2, 4))),
        new Fault(FaultKind.POWER_CUT, () -> cut(Integer.MAX_VALUE)));
  }

  private void cut(int count) {
    for (SimulatedMachine victim : context.faultRandom().some(ring.members(), count)) {
      Duration outage = context.faultRandom().between(MIN_OUTAGE, MAX_OUTAGE);
      SplittableRandom random = new SplittableRandom(context.faultRandom().word());
      context.after(
          context.faultRandom().between(MIN_SPREAD, MAX_SPREAD), () -> cut(victim, outage, random));
    }
  }

  private void cut(SimulatedMachine victim, Duration outage, SplittableRandom random) {
    boolean isHarmless = !victim.disk().isUnclean() || ring.mayForget(victim);
    if (context.haveFaultsEnded() || !(isHarmless || context.losses().isConsulted())) {
      return;
    }
    context.log("%s loses power for %d ms".formatted(victim, outage.toMillis()));
    victim.vanish();
    long since = victim.disk().cutPower(random).orElse(context.now());
    if (!isHarmless) {
      context.losses().permit(since, context.now());
    }
    context.after(outage, victim::startIfDown);
  }
}
