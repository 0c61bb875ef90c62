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

/** Drives a simulated ring through the usual phases of a test: growth, faults and recovery. */
public final class StackHarness {
  private static final Duration MAX_GROWTH = Duration.ofSeconds(60);

  /** Longer than failure detection takes. */
  private static final Duration STABLE_PERIOD = Duration.ofSeconds(10);

  private final RunContext context;
  private final Simulation simulation;
  private final StackNodeFactory stack;
  private final SimulatedCluster<StackNode> ring;
  private final ReplicaChecker replicas;
  private final Duration pollInterval;

  /**
   * Creates a ring without nodes.
   *
   * @param nodes the initial size; joins can double it
   * @param pollInterval the time between two checks of a condition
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

  /** Returns the processes. */
  public SimulatedCluster<StackNode> ring() {
    return ring;
  }

  /** Returns a test for whether a node can currently reach a majority of every arc. */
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

  /** Forms the ring without faults, and returns a violation if that fails. */
  public Optional<String> grow(int nodes) {
    ring.createRing();
    for (int i = 1; i < nodes; i++) {
      ring.add();
    }
    boolean all = simulation.runUntil(() -> ring.active().size() == nodes, MAX_GROWTH);
    return all
        ? within(MAX_GROWTH, this::unhealed)
        : Optional.of("the simulated nodes did not all join one ring in time");
  }

  /** Starts client nodes without faults, and returns a violation if they do not connect. */
  public Optional<String> addClients(int count) {
    for (int i = 0; i < count; i++) {
      ring.addClient();
    }
    return within(MAX_GROWTH, this::absentClient);
  }

  /** Describes a client node that is not connected to the ring, if there is one. */
  private Optional<String> absentClient() {
    return ring.clients().stream()
        .filter(client -> client.node().flatMap(node -> node.ring().home()).isEmpty())
        .findFirst()
        .map(client -> client + " is not connected to the ring");
  }

  /** Injects faults for the given time, and then starts a {@link SimulatedOperator}. */
  public void injectFaults(Set<FaultKind> faults, Duration duration) {
    RandomFaults<StackNode> all = new RandomFaults<>(context, ring, faults);
    DiskFaults disks = new DiskFaults(context, ring);
    DiskRollbackFaults forgetful = new DiskRollbackFaults(context, ring, stack);
    all.add(disks.kinds());
    all.add(forgetful.kinds());
    all.add(new SuspensionFaults(context, ring).kinds());
    all.add(new RestartFaults(context, ring).kinds());
    if (stack.hasZones()) {
      all.add(new ZoneFaults(context, ring, stack).kinds());
    }
    new ClientFaults(context, ring.clients(), faults, duration).begin();
    all.run(duration, node -> {});
    forgetful.end();
    disks.restore();
    new SimulatedOperator(context, ring).begin();
  }

  /** Describes why the nodes are not one ring with equal replicas, or returns empty if they are. */
  public Optional<String> unhealed() {
    return ring.disagreement().or(replicas::disagreement).or(this::absentClient);
  }

  /**
   * Waits until all nodes are awake and agree on one ring for a stable period, and returns a
   * violation if they do not. A brief agreement may only mean that a failure is not detected yet.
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
        reason ->
            "the ring did not become stable within %d s: %s".formatted(limit.toSeconds(), reason));
  }

  private Optional<String> asleep() {
    return ring.up().stream()
        .filter(process -> !process.isAwake())
        .findFirst()
        .map(process -> process + " is paused");
  }

  /**
   * Waits until the check reports no violation, and returns the violation that remains at the
   * limit.
   */
  public Optional<String> within(Duration limit, Supplier<Optional<String>> violation) {
    long end = simulation.now() + limit.toNanos();
    Optional<String> still = violation.get();
    while (still.isPresent() && simulation.now() < end) {
      simulation.run(pollInterval);
      still = violation.get();
    }
    return still.map(
        reason ->
            "the simulated ring still failed a check after %d s of waiting for it to recover: %s"
                .formatted(limit.toSeconds(), reason));
  }
}
