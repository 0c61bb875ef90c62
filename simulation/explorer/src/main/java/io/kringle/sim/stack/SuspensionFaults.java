package io.kringle.sim.stack;

import io.kringle.replication.ArcStatus;
import io.kringle.ring.Id;
import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.faults.Fault;
import io.kringle.sim.faults.FaultKind;
import io.kringle.testkit.SimulatedNetwork;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Simulates a machine that is suspended, and whose network returns only after it has resumed. The
 * node then acts on stale state, whereas after a plain pause its queued messages would correct it.
 * Prefers leaders of arcs with records, because only they can serve stale data.
 */
final class SuspensionFaults {
  private static final Duration MIN_DURATION = Duration.ofSeconds(1);
  private static final Duration MAX_DURATION = Duration.ofSeconds(15);
  private static final Duration MIN_NETWORK_DELAY = Duration.ofMillis(100);
  private static final Duration MAX_NETWORK_DELAY = Duration.ofSeconds(2);

  private final RunContext context;
  private final SimulatedCluster<StackNode> ring;

  SuspensionFaults(RunContext context, SimulatedCluster<StackNode> ring) {
    this.context = context;
    this.ring = ring;
  }

  /** Returns the faults. Repeated entries are more likely. */
  List<Fault> kinds() {
    return List.of(
        new Fault(FaultKind.SUSPENSION, this::suspend),
        new Fault(FaultKind.SUSPENSION, this::suspend));
  }

  private void suspend() {
    List<SimulatedProcess<StackNode>> leading =
        ring.up().stream().filter(SuspensionFaults::leadsRecords).toList();
    context.random().some(leading.isEmpty() ? ring.up() : leading, 1).forEach(this::suspend);
  }

  private static boolean leadsRecords(SimulatedProcess<StackNode> process) {
    Optional<Id> self = Optional.of(process.self().id());
    List<ArcStatus> arcs = process.node().map(StackNode::arcs).orElse(List.of());
    return arcs.stream().anyMatch(arc -> arc.records() > 0 && arc.leader().equals(self));
  }

  private void suspend(SimulatedProcess<StackNode> process) {
    Duration duration = context.random().between(MIN_DURATION, MAX_DURATION);
    Duration network = context.random().between(MIN_NETWORK_DELAY, MAX_NETWORK_DELAY);
    context.log(
        "%s is suspended for %d ms, like a sleeping laptop, and its network stays down for another %d ms"
            .formatted(process, duration.toMillis(), network.toMillis()));
    Id self = process.self().id();
    List<Id> others =
        ring.processes().stream()
            .map(other -> other.self().id())
            .filter(other -> !other.equals(self))
            .toList();
    SimulatedNetwork links = context.simulation().network();
    both(others, other -> links.cut(self, other), other -> links.cut(other, self));
    process.pause(duration);
    context.after(
        duration.plus(network),
        () -> both(others, other -> links.join(self, other), other -> links.join(other, self)));
  }

  private static void both(List<Id> others, Consumer<Id> there, Consumer<Id> back) {
    others.forEach(there.andThen(back));
  }
}
