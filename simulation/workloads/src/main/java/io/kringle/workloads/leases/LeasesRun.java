package io.kringle.workloads.leases;

import io.kringle.leases.LeasesConfig;
import io.kringle.leases.messages.LeaseFields;
import io.kringle.leases.protocol.LeaseShards;
import io.kringle.node.config.StackConfig;
import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.UsedShards;
import io.kringle.sim.stack.StackHarness;
import io.kringle.sim.stack.StackNode;
import io.kringle.sim.stack.StackNodeFactory;
import io.kringle.sim.stack.StackSettings;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Runs one simulation of leases under faults, determined by a random seed.
 *
 * <ol>
 *   <li>The ring forms without faults.
 *   <li>A {@link LeaseContender} starts on every node, also after a restart, and then the faults
 *       start. {@link LeaseChecker} checks each lease, and {@link FenceChecker} the holders'
 *       guarded writes.
 *   <li>The ring heals, and {@link ReclaimCheck} times the leases of dead holders.
 *   <li>All instances of the singleton must run; {@link SingletonCheck} counts them throughout.
 * </ol>
 */
public final class LeasesRun {

  public static final Workload WORKLOAD =
      new Workload(
          "leases",
          "Compete for leases, pool resources and singleton slots under random faults. Check that"
              + " no two holders overlap in true time, that tokens rise, that no guarded write"
              + " follows a newer one, that waiters are served in order, that a dead holder's lease"
              + " passes on in time, and that a singleton never has too many instances.",
          List.of(WorkloadOption.NODES, WorkloadOption.SECONDS),
          LeaseChecker.FIGURES,
          config -> new LeasesRun(config).run());

  private static final Duration MAX_HEALING = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration ORPHAN_INTERVAL = Duration.ofSeconds(5);

  private final RunConfig config;
  private final RunContext context;
  private final StackSettings settings;
  private final StackHarness harness;
  private final SimulatedCluster<StackNode> ring;
  private final LeaseChecker checker;
  private final FenceChecker fences;
  private final UnaryOperator<String> names;
  private final ReclaimCheck orphans;
  private final SingletonCheck singletons;

  /** The instance of each process that has a contender, by process number. */
  private final Map<Integer, StackNode> contending = new HashMap<>();

  LeasesRun(RunConfig config) {
    this.config = config;
    context = config.newContext();
    settings = StackSettings.draw(context.random());
    // The delay after a recovery covers the longest ttl of the run.
    int maxPerNode = settings.stack().features().get(LeasesConfig.class).maxPerNode();
    StackConfig stack =
        settings.stack().withFeature(new LeasesConfig(maxPerNode, ReclaimCheck.TTL));
    StackNodeFactory nodes = new StackNodeFactory(context.codec(), stack, config.filter());
    harness = new StackHarness(config, context, nodes, POLL_INTERVAL);
    ring = harness.ring();
    checker = new LeaseChecker(context, config.faults().isEmpty());
    fences = new FenceChecker(context);
    UsedShards shards = UsedShards.draw(context, "leases", LeaseFields.SHARDS);
    names = stem -> shards.name(stem, LeaseShards::of);
    orphans = new ReclaimCheck(context, ring, checker, names);
    singletons = new SingletonCheck(context, ring, checker);
  }

  RunResult run() {
    return harness.run(this::execute);
  }

  private Optional<String> execute() {
    context.log(settings.toString());
    return harness.grow().or(this::contendUnderFaults);
  }

  private Optional<String> contendUnderFaults() {
    HolderFaults faults = new HolderFaults(context, ring, config);
    context.every(POLL_INTERVAL, () -> startContenders(faults));
    acquireOrphans();
    harness.injectFaults();
    orphans.killHalf();
    return harness
        .within(MAX_HEALING, () -> absent().or(ring::disagreement).or(orphans::unreadable))
        .or(orphans::violation)
        .or(() -> harness.within(MAX_HEALING, singletons::shortfall));
  }

  private Optional<String> absent() {
    return ring.members().stream()
        .filter(process -> !process.isAwake())
        .findFirst()
        .map(process -> process + " is down or paused");
  }

  private void startContenders(HolderFaults faults) {
    for (SimulatedProcess<StackNode> process : ring.active()) {
      StackNode node = process.runningNode();
      if (!node.equals(contending.put(process.number(), node))) {
        new LeaseContender(process, context, checker, fences, faults, names, ring::haveFaultsEnded)
            .rest();
        singletons.offer(process);
      }
    }
  }

  private void acquireOrphans() {
    if (!ring.haveFaultsEnded()) {
      orphans.acquireAll();
      context.after(ORPHAN_INTERVAL, this::acquireOrphans);
    }
  }
}
