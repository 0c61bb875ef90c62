package io.kringle.workloads.leases;

import io.kringle.codec.KryoCodec;
import io.kringle.leases.LeasesConfig;
import io.kringle.node.Schemas;
import io.kringle.node.config.StackConfig;
import io.kringle.ring.Codec;
import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.stack.StackHarness;
import io.kringle.sim.stack.StackNode;
import io.kringle.sim.stack.StackNodeFactory;
import io.kringle.sim.stack.StackSettings;
import io.kringle.sim.workload.Measurements;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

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
final class LeasesRun {

  private static final Duration MAX_HEALING = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration ORPHAN_INTERVAL = Duration.ofSeconds(5);

  private final RunConfig config;
  private final RunContext context;
  private final StackSettings settings;
  private final StackHarness harness;
  private final SimulatedCluster<StackNode> ring;
  private final Measurements measured = new Measurements();
  private final LeaseChecker checker;
  private final FenceChecker fences;
  private final ReclaimCheck orphans;
  private final SingletonCheck singletons;

  /** The instance of each process that has a contender, by process number. */
  private final Map<Integer, StackNode> contending = new HashMap<>();

  private boolean haveFaultsEnded;

  LeasesRun(RunConfig config) {
    this.config = config;
    Codec codec = new KryoCodec(Schemas.all());
    context = config.newContext(codec);
    settings = StackSettings.draw(context.random());
    // The delay after a recovery covers the longest ttl of the run.
    int maxPerNode = settings.stack().features().get(LeasesConfig.class).maxPerNode();
    StackConfig stack =
        settings.stack().withFeature(new LeasesConfig(maxPerNode, ReclaimCheck.TTL));
    StackNodeFactory nodes = new StackNodeFactory(codec, stack, config.filter(), node -> {});
    harness = new StackHarness(context, nodes, config.nodes(), POLL_INTERVAL);
    ring = harness.ring();
    checker = new LeaseChecker(context, measured, config.faults().isEmpty());
    fences = new FenceChecker(context, measured);
    orphans = new ReclaimCheck(context, ring, checker, measured);
    singletons = new SingletonCheck(context, checker, measured, () -> haveFaultsEnded);
  }

  RunResult run() {
    return RunResult.of(context, harness.check(this::execute), measured);
  }

  private Optional<String> execute() {
    context.log(settings.toString());
    Optional<String> late = harness.grow(config.nodes()).or(this::contendUnderFaults);
    return checker.violation().or(fences::violation).or(() -> late);
  }

  private Optional<String> contendUnderFaults() {
    startContenders(new HolderFaults(context, ring, config));
    acquireOrphans();
    harness.injectFaults(config.faults(), config.duration());
    haveFaultsEnded = true;
    orphans.killHalf();
    return harness
        .within(MAX_HEALING, () -> absent().or(ring::disagreement).or(orphans::unreadable))
        .or(orphans::violation)
        .or(() -> harness.within(MAX_HEALING, singletons::shortfall));
  }

  private Optional<String> absent() {
    return ring.processes().stream()
        .filter(process -> !process.isAwake())
        .findFirst()
        .map(process -> process + " is down or paused");
  }

  private void startContenders(HolderFaults faults) {
    for (SimulatedProcess<StackNode> process : ring.active()) {
      StackNode node = process.runningNode();
      if (!node.equals(contending.put(process.number(), node))) {
        new LeaseContender(
                process, context.random(), checker, fences, faults, () -> haveFaultsEnded)
            .rest();
        singletons.offer(process);
      }
    }
    context.after(POLL_INTERVAL, () -> startContenders(faults));
  }

  private void acquireOrphans() {
    if (!haveFaultsEnded) {
      orphans.acquireAll();
      context.after(ORPHAN_INTERVAL, this::acquireOrphans);
    }
  }
}
