package io.kringle.sim.explore;

import io.kringle.codec.KryoCodec;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.sim.AgreementMonitor;
import io.kringle.sim.Cluster;
import io.kringle.sim.Figure;
import io.kringle.sim.RunContext;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.faults.RandomFaults;
import io.kringle.sim.overlay.LookupHistory;
import io.kringle.sim.overlay.OverlayNode;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Runs one simulation of ring membership and routing under random faults. {@link Cluster} describes
 * the limits of the faults.
 *
 * <ol>
 *   <li>Growth, without faults: nodes join simultaneously or over a period. No join is refused, and
 *       each active node is the only owner of its arc.
 *   <li>Faults: see {@link RandomFaults}.
 *   <li>Agreement: within {@link #MAX_AGREEMENT} all leaf sets are exact, the arcs cover the circle
 *       once, and this holds for ten seconds.
 *   <li>Lookups: each arrives only at the owner of its key, and the ring does not change.
 * </ol>
 */
public final class ExploreRun {
  static final WorkloadOption NODES =
      new WorkloadOption("--nodes", "The initial number of nodes", 3, 50, WorkloadOption.RANDOM);
  static final WorkloadOption MINUTES =
      new WorkloadOption("--minutes", "The duration of the faults in virtual minutes", 1, 1_440, 3);

  private static final String AGREEMENT = "agreement";
  private static final Figure VIRTUAL_MILLIS = Figure.total("virtual_ms", "virtual time");

  static final Figure SLOWEST_AGREEMENT =
      agreement("max", 100, "longest time to agree on one ring after the faults");
  static final List<Figure> FIGURES =
      List.of(
          new Figure("seeds", "same as runs", Figure.RUNS.formula()),
          new Figure("failures", "same as violations", Figure.VIOLATIONS.formula()),
          agreement("p50", 50, "median time to agree on one ring after the faults"),
          agreement("p99", 99, "99th percentile of the time to agree on one ring"),
          SLOWEST_AGREEMENT,
          new Figure(
              "slowest_seed",
              "random seed of the run whose nodes took longest to agree on one ring; -1 if all runs"
                  + " failed",
              all -> all.slowestSeed(AGREEMENT)),
          Figure.MESSAGES,
          new Figure(
              "virtual_s",
              "total simulated time of all runs",
              all -> VIRTUAL_MILLIS.of(all) / 1e3));

  public static final Workload WORKLOAD =
      new Workload(
          "explore",
          "Inject random faults into a small ring. Check that all live nodes then agree on one"
              + " ring and find every key.",
          List.of(NODES, MINUTES),
          FIGURES,
          config -> new ExploreRun(config).run());

  static final Duration MAX_AGREEMENT = Duration.ofMinutes(2);

  private static final Duration MAX_GROWTH = Duration.ofSeconds(60);
  private static final Duration SLOWEST_GROWTH = Duration.ofSeconds(20);
  private static final Duration MAX_REST = Duration.ofSeconds(10);
  private static final int LOOKUPS = 20;
  private static final Duration LOOKUP_INTERVAL = Duration.ofMillis(500);
  private static final Duration MAX_LOOKUP = Duration.ofSeconds(30);

  private final RunContext context;
  private final Simulation simulation;
  private final SeededRandom random;
  private final LookupHistory lookups;
  private final OverlayCluster ring;
  private final int nodes;
  private final RunConfig config;
  private Duration agreement = Duration.ZERO;

  ExploreRun(RunConfig config) {
    this.config = config;
    Codec codec = new KryoCodec(OverlayNode.schema());
    simulation = new Simulation(config.seed(), message -> codec.decodeSent(codec.encode(message)));
    context = config.newContext(codec, simulation);
    random = context.random();
    nodes =
        config.get(NODES) == WorkloadOption.RANDOM
            ? random.between(NODES.min(), NODES.max())
            : config.get(NODES);
    lookups = new LookupHistory(simulation);

    ring = new OverlayCluster(context, lookups, Math.max(2 * nodes, NODES.max()));
  }

  private static Figure agreement(String name, int percentile, String description) {
    return new Figure(
        "agreement_s_" + name, description, all -> all.percentile(AGREEMENT, percentile) / 1e9);
  }

  RunResult run() {
    context.log("the ring starts with " + nodes + " nodes");
    context.check(() -> grow().or(this::injectFaults).or(this::agree).or(this::lookUp));
    context.count(VIRTUAL_MILLIS, Duration.ofNanos(simulation.now()).toMillis());
    if (context.violation().isEmpty()) {
      context.measured().latency(AGREEMENT, agreement.toNanos());
    }
    return RunResult.of(context);
  }

  private Optional<String> grow() {
    Duration within =
        random.chance(0.3) ? Duration.ZERO : random.between(Duration.ofMillis(10), SLOWEST_GROWTH);
    ring.createRing();
    for (int i = 1; i < nodes; i++) {
      simulation.at(within.multipliedBy(i).dividedBy(nodes), ring::grow);
    }
    simulation.run(within);
    boolean all = simulation.runUntil(() -> ring.active().size() == nodes, MAX_GROWTH);
    return all && ring.failedJoins() == 0
        ? Optional.empty()
        : Optional.of(
            "before any fault: "
                + ring.disagreement().orElse("a node's request to join the ring was refused"));
  }

  private Optional<String> injectFaults() {
    simulation.run(random.between(Duration.ofMillis(1), MAX_REST));
    ring.faultsBegin();
    new RandomFaults<>(context, ring, config.faults())
        .run(Duration.ofMinutes(config.get(MINUTES)), node -> startLookup(node, random.id()));
    ring.faultsEnd();
    return Optional.empty();
  }

  /**
   * Waits for a stable agreement. Right after a partition heals, nodes may agree only because they
   * have not noticed the partition yet.
   */
  private Optional<String> agree() {
    AgreementMonitor monitor = new AgreementMonitor(simulation, ring::disagreement, seconds -> {});
    monitor.watch(Duration.ZERO, MAX_AGREEMENT);
    agreement = monitor.agreedAfter().orElse(MAX_AGREEMENT);
    context.log("the nodes agree: " + (monitor.agreedAfter().isPresent() ? "yes" : "no"));
    return monitor.agreedAfter().isPresent()
        ? Optional.empty()
        : Optional.of(
            "the nodes still disagreed about the ring's members %d s after the faults had ended: %s"
                .formatted(agreement.toSeconds(), monitor.lastDisagreement()));
  }

  private Optional<String> lookUp() {
    List<LookupHistory.Entry> started = new ArrayList<>();
    for (int i = 0; i < LOOKUPS; i++) {
      started.add(startLookup(random.pick(ring.active()), key()));
      simulation.run(LOOKUP_INTERVAL);
    }
    simulation.runUntil(
        () -> started.stream().noneMatch(each -> each.arrivals().isEmpty()), MAX_LOOKUP);
    simulation.run(LOOKUP_INTERVAL);
    return ring.disagreement()
        .map(reason -> "the nodes stopped agreeing on one ring during the lookups: " + reason)
        .or(() -> started.stream().flatMap(each -> violation(each).stream()).findFirst());
  }

  /** Takes the owner from the reference model: the nearest node, and the higher id in a tie. */
  private LookupHistory.Entry startLookup(OverlayProcess from, Id key) {
    Id owner =
        ring.active().stream()
            .map(process -> process.self().id())
            .min(Comparator.comparing(key::distanceTo).thenComparing(Comparator.reverseOrder()))
            .orElseThrow();
    return lookups.start(from.runningNode(), key, owner);
  }

  private static Optional<String> violation(LookupHistory.Entry lookup) {
    return lookup.arrivals().size() == 1 && lookup.misdeliveredTo().isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the lookup of key %s from %s arrived at %s, but must arrive exactly once, at the key's owner %s"
                .formatted(lookup.key(), lookup.origin(), lookup.arrivals(), lookup.owner()));
  }

  /** Returns a random key, or a key at the boundary of two arcs. */
  private Id key() {
    List<OverlayProcess> circle = ring.upInOrder();
    int at = random.between(0, circle.size() - 1);
    Id left = circle.get(at).self().id();
    Id right = circle.get((at + 1) % circle.size()).self().id();
    Id middle = left.plus(right.minus(left).half());
    return random.chance(0.5) ? random.id() : random.chance(0.5) ? middle : middle.next();
  }
}
