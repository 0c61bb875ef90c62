package io.kringle.sim.stack;

import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.faults.FaultKind;
import io.kringle.sim.faults.RandomFaults;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * One ring of nodes with all their layers that grows, is disturbed, and has to heal: what the
 * explorations of the store and of topics have in common.
 */
public final class StackHarness {
  private static final Duration MAX_GROWTH = Duration.ofSeconds(60);

  /** As long as it may take to find out that a node is away, and more. */
  private static final Duration STABLE_PERIOD = Duration.ofSeconds(10);

  private final RunContext context;
  private final Simulation simulation;
  private final StackNodeFactory stack;
  private final SimulatedCluster<StackNode> ring;
  private final ReplicaChecker replicas;
  private final Duration pollInterval;

  /**
   * A ring that has not begun.
   *
   * @param nodes how many there are in the beginning; in the end at most twice as many
   * @param pollInterval after which time it is looked again whether something has healed
   */
  public StackHarness(
      RunContext context, StackNodeFactory stack, int nodes, Duration pollInterval) {
    this.context = context;
    this.simulation = context.simulation();
    this.pollInterval = pollInterval;
    this.stack = stack;
    ring = new SimulatedCluster<>(context, stack, 2 * nodes);
    replicas = new ReplicaChecker(ring, simulation.network());
  }

  /** The processes. */
  public SimulatedCluster<StackNode> ring() {
    return ring;
  }

  /**
   * Whether a node, as things are now, can reach a majority of every arc: then what it is asked
   * should be answered soon.
   */
  public Predicate<SimulatedProcess<StackNode>> areWithinReach() {
    return replicas.areWithinReach();
  }

  /**
   * Runs the phases of a workload, and returns their violation. If there is one, logs the replicas.
   */
  public Optional<String> check(Supplier<Optional<String>> phases) {
    Optional<String> violation = context.check(phases);
    if (violation.isPresent()) {
      replicas.describe().forEach(context.log()::add);
    }
    return violation;
  }

  /** The nodes become a ring, without faults. */
  public Optional<String> grow(int nodes) {
    ring.createRing();
    for (int i = 1; i < nodes; i++) {
      ring.add();
    }
    boolean all = simulation.runUntil(() -> ring.active().size() == nodes, MAX_GROWTH);
    return all ? within(MAX_GROWTH, this::unhealed) : Optional.of("the ring did not form");
  }

  /** Faults happen, until all of them have stopped. An operator watches the ring from then on. */
  public void injectFaults(Set<FaultKind> faults, Duration duration) {
    RandomFaults<StackNode> all = new RandomFaults<>(context, ring, faults);
    DiskFaults disks = new DiskFaults(context, ring);
    DiskRollbackFaults forgetful = new DiskRollbackFaults(context, ring, stack);
    all.add(disks.kinds());
    all.add(forgetful.kinds());
    all.add(new SuspensionFaults(context, ring).kinds());
    all.add(new RestartFaults(context, ring).kinds());
    all.run(duration, node -> {});
    forgetful.end();
    disks.restore();
    new SimulatedOperator(context, ring).begin();
  }

  /** Why the nodes are not one ring with equal replicas; empty if they are. */
  public Optional<String> unhealed() {
    return ring.disagreement().or(replicas::disagreement);
  }

  /**
   * Why the nodes are not one ring that lasts, with all processes awake; empty once they are. For a
   * while they may agree although one of them is away, as the others are yet to find out.
   */
  public Optional<String> unsettled(Duration limit) {
    long begun = simulation.now();
    long since = begun;
    Optional<String> violation = Optional.empty();
    while (simulation.now() - since < STABLE_PERIOD.toNanos()
        && simulation.now() - begun < limit.toNanos()) {
      simulation.run(pollInterval);
      violation = asleep().or(ring::disagreement);
      if (violation.isPresent()) {
        since = simulation.now();
      }
    }
    return violation.map(
        reason -> "not one ring after %d s: %s".formatted(limit.toSeconds(), reason));
  }

  private Optional<String> asleep() {
    return ring.up().stream()
        .filter(process -> !process.isAwake())
        .findFirst()
        .map(process -> process + " is asleep");
  }

  /** What is still wrong after this time; empty once it is not. */
  public Optional<String> within(Duration limit, Supplier<Optional<String>> violation) {
    long end = simulation.now() + limit.toNanos();
    Optional<String> still = violation.get();
    while (still.isPresent() && simulation.now() < end) {
      simulation.run(pollInterval);
      still = violation.get();
    }
    return still.map(reason -> "not healed after %d s: %s".formatted(limit.toSeconds(), reason));
  }
}
