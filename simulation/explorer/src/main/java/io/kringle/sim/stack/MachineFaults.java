package io.kringle.sim.stack;

import io.kringle.ring.Id;
import io.kringle.sim.FaultKind;
import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.faults.Fault;
import io.kringle.testkit.SimulatedNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Injects the faults of whole machines that test replication: suspensions, quick restarts and the
 * failure of a zone.
 */
record MachineFaults(RunContext context, SimulatedCluster<StackNode> ring, StackNodeFactory stack) {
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
    if (stack.hasZones()) {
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
    List<SimulatedProcess<StackNode>> leading =
        ring.up().stream().filter(MachineFaults::leadsRecords).toList();
    context.random().any(leading.isEmpty() ? ring.up() : leading).ifPresent(this::suspend);
  }

  private void suspend(SimulatedProcess<StackNode> process) {
    Duration duration = context.random().between(MIN_SUSPENSION, MAX_SUSPENSION);
    Duration network = context.random().between(MIN_NETWORK_DELAY, MAX_NETWORK_DELAY);
    context.log(
        "%s is suspended for %d ms, like a sleeping laptop, and its network stays down for another %d ms"
            .formatted(process, duration.toMillis(), network.toMillis()));
    Id self = process.self().id();
    List<Id> others =
        ring.members().stream()
            .map(other -> other.self().id())
            .filter(other -> !other.equals(self))
            .toList();
    SimulatedNetwork links = context.simulation().network();
    links.partition(List.of(self), others);
    process.pause(duration);
    context.after(
        duration.plus(network),
        () -> {
          others.forEach(other -> links.join(self, other));
          others.forEach(other -> links.join(other, self));
        });
  }

  private static boolean leadsRecords(SimulatedProcess<StackNode> process) {
    Optional<Id> self = Optional.of(process.self().id());
    return process.runningNode().arcs().stream()
        .anyMatch(arc -> arc.records() > 0 && arc.leader().equals(self));
  }

  /**
   * Kills nodes and restarts them before the others react, while their votes and leases are still
   * valid.
   */
  private void restart() {
    int count = context.random().between(1, MAX_RESTARTED);
    for (SimulatedProcess<StackNode> one : context.random().some(ring.up(), count)) {
      Duration after = context.random().between(MIN_RESTART_DELAY, MAX_RESTART_DELAY);
      context.log("%s is killed, and will restart after %d ms".formatted(one, after.toMillis()));
      one.kill();
      context.after(after, one::startIfDown);
    }
  }

  /** Crashes all nodes of one zone at once, and restarts them later. */
  private void failZone() {
    String zone = stack.zoneOf(context.random().pick(ring.members()).self());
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
