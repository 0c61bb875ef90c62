package io.kringle.sim.faults;

import io.kringle.ring.Id;
import io.kringle.sim.FaultKind;
import io.kringle.sim.RunContext;
import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.fleet.RandomSettings;
import io.kringle.sim.fleet.SimulatedMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Injects the faults of whole machines that test replication: suspensions, quick restarts and the
 * failure of a zone.
 */
record MachineFaults(RunContext context, Fleet ring, RandomSettings settings) {
  private static final Duration MIN_SUSPENSION = Duration.ofSeconds(1);
  private static final Duration MAX_SUSPENSION = Duration.ofSeconds(15);
  private static final Duration MIN_NETWORK_DELAY = Duration.ofMillis(100);
  private static final Duration MAX_NETWORK_DELAY = Duration.ofSeconds(2);
  private static final Duration MIN_RESTART_DELAY = Duration.ofMillis(5);
  private static final Duration MAX_RESTART_DELAY = Duration.ofMillis(300);
  private static final int MAX_RESTARTED = 3;
  private static final int ZONE_WEIGHT = 4;

  /** Returns the faults. Repeated entries are more likely. */
  List<Fault> kinds() {
    List<Fault> kinds =
        new ArrayList<>(Collections.nCopies(2, new Fault(FaultKind.SUSPENSION, this::suspend)));
    kinds.add(new Fault(FaultKind.CRASH, this::restart));
    if (settings.zones() > 0) {
      kinds.addAll(Collections.nCopies(ZONE_WEIGHT, new Fault(FaultKind.CRASH, this::failZone)));
    }
    return kinds;
  }

  /**
   * Suspends a machine, whose network returns only after it has resumed. The node then acts on
   * stale state, whereas after a plain pause its queued messages would correct it. Prefers leaders
   * of arcs with records, because only they can serve stale data.
   */
  private void suspend() {
    List<SimulatedMachine> leading =
        ring.up().stream().filter(MachineFaults::leadsRecords).toList();
    context.faultRandom().any(leading.isEmpty() ? ring.up() : leading).ifPresent(this::suspend);
  }

  private void suspend(SimulatedMachine process) {
    Duration duration = context.faultRandom().between(MIN_SUSPENSION, MAX_SUSPENSION);
    Duration network = context.faultRandom().between(MIN_NETWORK_DELAY, MAX_NETWORK_DELAY);
    context.log(
        "%s is suspended for %d ms, like a sleeping laptop, and its network stays down for another %d ms"
            .formatted(process, duration.toMillis(), network.toMillis()));
    ring.cutOff(process, duration.plus(network));
    process.pause(duration);
  }

  private static boolean leadsRecords(SimulatedMachine process) {
    Optional<Id> self = Optional.of(process.self().id());
    return process.arcs().stream().anyMatch(arc -> arc.records() > 0 && arc.leader().equals(self));
  }

  /**
   * Kills nodes and restarts them before the others react, while their votes and leases are still
   * valid.
   */
  private void restart() {
    int count = context.faultRandom().between(1, MAX_RESTARTED);
    for (SimulatedMachine one : context.faultRandom().some(ring.up(), count)) {
      Duration after = context.faultRandom().between(MIN_RESTART_DELAY, MAX_RESTART_DELAY);
      context.log("%s is killed, and will restart after %d ms".formatted(one, after.toMillis()));
      one.kill();
      context.after(after, one::startIfDown);
    }
  }

  /** Crashes all nodes of one zone at once, and restarts them later. */
  private void failZone() {
    String zone = settings.zoneOf(context.faultRandom().pick(ring.members()).self());
    Duration outage = context.faultRandom().between(Duration.ofSeconds(1), Duration.ofSeconds(60));
    context.log("%s fails for %d ms".formatted(zone, outage.toMillis()));
    for (SimulatedMachine process : ring.up()) {
      if (settings.zoneOf(process.self()).equals(zone)) {
        process.vanish();
        context.after(outage, process::startIfDown);
      }
    }
  }
}
