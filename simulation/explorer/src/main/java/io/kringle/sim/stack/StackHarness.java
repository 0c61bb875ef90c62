package io.kringle.sim.stack;

import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.faults.RandomFaults;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Drives a simulated ring through the usual phases of a test: growth, faults and recovery. */
public final class StackHarness {
  private static final Duration MAX_GROWTH = Duration.ofSeconds(60);

  /** Longer than failure detection takes. */
  private static final Duration STABLE_PERIOD = Duration.ofSeconds(10);

  private final RunConfig config;
  private final RunContext context;
  private final Simulation simulation;
  private final StackNodeFactory stack;
  private final SimulatedCluster<StackNode> ring;
  private final ReplicaChecker replicas;
  private final Duration pollInterval;

  /**
   * Creates a ring without nodes. Joins can double its configured size.
   *
   * @param pollInterval the time between two checks of a condition
   */
  public StackHarness(
      RunConfig config, RunContext context, StackNodeFactory stack, Duration pollInterval) {
    this.config = config;
    this.context = context;
    this.simulation = context.simulation();
    this.pollInterval = pollInterval;
    this.stack = stack;
    ring = new SimulatedCluster<>(context, stack, 2 * config.nodes());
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

  /** Runs the phases of a workload, and logs the replicas if the run fails. */
  public RunResult run(Supplier<Optional<String>> phases) {
    context.check(phases);
    if (context.violation().isPresent()) {
      replicas.describe().forEach(context::log);
    }
    return RunResult.of(context);
  }

  /** Forms the ring without faults, and returns a violation if that fails. */
  public Optional<String> grow() {
    int nodes = config.nodes();
    ring.createRing();
    for (int i = 1; i < nodes; i++) {
      ring.grow();
    }
    boolean all = simulation.runUntil(() -> ring.active().size() == nodes, MAX_GROWTH);
    return all
        ? within(MAX_GROWTH, this::unhealed)
        : Optional.of("the simulated nodes did not all join one ring in time");
  }

  /** Starts client nodes without faults, and returns a violation if they do not connect. */
  public Optional<String> addClients() {
    for (int i = 0; i < config.clientNodes(); i++) {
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

  /** Injects the configured faults, and then starts a {@link SimulatedOperator}. */
  public void injectFaults() {
    RandomFaults<SimulatedProcess<StackNode>> all =
        new RandomFaults<>(context, ring, config.faults());
    int interval = config.get(WorkloadOption.FAULT_INTERVAL);
    if (interval != WorkloadOption.RANDOM) {
      all.setMeanInterval(Duration.ofSeconds(interval));
    }
    DiskFaults disks = new DiskFaults(context, ring);
    all.add(disks.kinds());
    all.add(new DiskRollbackFaults(context, ring, stack).kinds());
    all.add(new MachineFaults(context, ring, stack).kinds());
    new ClientFaults(context, ring.clients(), config.faults(), config.duration()).begin();
    ring.faultsBegin();
    all.run(config.duration(), node -> {});
    ring.faultsEnd();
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
