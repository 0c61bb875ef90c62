package io.kringle.sim.repair;

import io.kringle.codec.KryoCodec;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.sim.AgreementMonitor;
import io.kringle.sim.Distribution;
import io.kringle.sim.LargeRing;
import io.kringle.sim.Report;
import io.kringle.sim.RingAgreement;
import io.kringle.sim.overlay.Lookup;
import io.kringle.sim.overlay.LookupHistory;
import io.kringle.sim.overlay.OverlayNode;
import io.kringle.testkit.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Measures in a simulation how long the ring and routing layers take to recover from one large
 * fault. The targets: every lookup succeeds {@link #TARGET} after a crash, the nodes are one ring
 * {@link #TARGET} after a split heals, and no node of a crowd is refused. In every case the nodes
 * must be one ring within {@link #MAX_DURATION}.
 *
 * <p>Call {@link #form}, and then {@link #repair}.
 */
public final class RepairSimulation {
  static final Duration TARGET = Duration.ofSeconds(60);

  static final Duration MAX_DURATION = Duration.ofMinutes(10);

  private static final Duration SETTLING = Duration.ofMinutes(3);
  private static final Duration CUT = Duration.ofMinutes(10);
  private static final Duration LOOKUP_INTERVAL = Duration.ofMillis(10);
  private static final int LOOKUPS = 12_000;

  private final RepairPlan plan;
  private final UnaryOperator<World> filter;
  private final Codec codec = new KryoCodec(OverlayNode.schema());
  private final LargeRing<OverlayNode> ring;
  private final Simulation simulation;
  private final LookupHistory lookups;

  /** The number of nodes that have started and not joined. */
  private int joining;

  /**
   * Creates a simulation.
   *
   * @throws IOException if the latencies cannot be read
   */
  public RepairSimulation(RepairPlan plan) throws IOException {
    this(plan, UnaryOperator.identity());
  }

  /** Creates a simulation whose filter wraps the world of each node, to plant a bug. */
  RepairSimulation(RepairPlan plan, UnaryOperator<World> filter) throws IOException {
    this.plan = plan;
    this.filter = filter;
    ring = new LargeRing<>(plan.seed(), plan.latencies(), codec);
    simulation = ring.simulation();
    lookups = new LookupHistory(simulation);
  }

  /**
   * Forms the ring, and reports the number of active nodes to {@code progress}.
   *
   * @throws IllegalStateException if a node fails to join
   */
  public void form(LongConsumer progress) {
    ring.form(plan.nodes(), i -> start(), SETTLING, progress);
  }

  private void start() {
    Peer peer = ring.newPeer();
    joining++;
    simulation.start(
        peer,
        world ->
            ring.enter(
                new OverlayNode(filter.apply(world), codec, peer, lookups.handlerAt(peer)),
                () -> joining--));
  }

  /**
   * Injects the fault, waits up to ten minutes for the ring to recover, and adds the figures to a
   * report.
   *
   * @param progress receives the virtual seconds since the fault started or healed
   * @return the reason why the target was missed; empty if it was met
   */
  public Optional<String> repair(Report report, LongConsumer progress) {
    report
        .add("fault", plan.fault().toString())
        .add("nodes", plan.nodes())
        .add("seed", plan.seed());
    AgreementMonitor whole = new AgreementMonitor(simulation, this::disagreement, progress);
    Optional<String> miss =
        switch (plan.fault()) {
          case CRASH -> crash(whole, report);
          case SPLIT -> split(whole, report, progress);
          case CROWD -> crowd(whole, report);
        };
    Optional<String> violation =
        whole.agreedAfter().isPresent()
            ? miss
            : Optional.of(
                "the nodes did not agree on one ring within %d s: %s"
                    .formatted(MAX_DURATION.toSeconds(), whole.lastDisagreement()));
    report
        .add(
            "agreed_after_s",
            seconds(whole.agreedAfter()),
            "time until all nodes agreed on a single ring")
        .add("target_met", violation.isEmpty())
        .add("violation", violation.orElse(null))
        .traffic(simulation)
        .wallTime()
        .traceHash(simulation.traceHash());
    return violation;
  }

  private Optional<String> crash(AgreementMonitor whole, Report report) {
    removeHalf(new ArrayList<>(ring.members())).forEach(ring::vanish);
    CrashLookups after = new CrashLookups(simulation.now(), new ArrayList<>());
    lookUp(after.lookups());
    whole.watch(LOOKUP_INTERVAL.multipliedBy(LOOKUPS).plus(Lookup.MAX_DURATION), MAX_DURATION);
    after.describe(report);
    return after.failureAfter(TARGET);
  }

  private void lookUp(List<LookupHistory.Entry> started) {
    OverlayNode by = ring.any();
    Id key = Id.random(ring.random());
    started.add(lookups.start(by, key, ring.owner(key).id()));
    if (started.size() < LOOKUPS) {
      simulation.at(LOOKUP_INTERVAL, () -> lookUp(started));
    }
  }

  private Optional<String> split(AgreementMonitor whole, Report report, LongConsumer progress) {
    List<OverlayNode> others = new ArrayList<>(ring.members());
    List<OverlayNode> half = removeHalf(others);
    simulation.network().partition(ids(half), ids(others));
    AgreementMonitor apart =
        new AgreementMonitor(
            simulation, () -> disagreement(half).or(() -> disagreement(others)), progress);
    apart.watch(CUT, CUT);
    simulation.network().heal();
    whole.watch(Duration.ZERO, MAX_DURATION);
    report.add(
        "two_rings_after_s",
        seconds(apart.agreedAfter()),
        "time until each side of the partition formed its own ring");
    return whole
        .agreedAfter()
        .filter(after -> after.compareTo(TARGET) > 0)
        .map(after ->
            "the nodes took longer than allowed to agree on the ring's members; their last"
                + " disagreement was: "
                + whole.lastDisagreement());
  }

  private Optional<String> crowd(AgreementMonitor whole, Report report) {
    int refusedBefore = ring.refusals().size();
    for (int i = 0; i < plan.crowd(); i++) {
      start();
    }
    whole.watch(Duration.ZERO, MAX_DURATION);
    List<String> refusals = ring.refusals().stream().skip(refusedBefore).toList();
    Distribution joins = Distribution.of(ring.joinMillis().stream().skip(plan.nodes()).toList());
    report
        .add("crowd", plan.crowd())
        .add("refused", refusals.size(), "join attempts that were retried")
        .add("join_ms_p50", joins.p50(), "time that a new node needs to join the ring")
        .add("join_ms_p99", joins.p99())
        .add("join_ms_max", joins.max());
    return refusals.stream().findFirst().map(first -> "refused: " + first);
  }

  /** Removes a random half of the nodes from a list, and returns that half. */
  private List<OverlayNode> removeHalf(List<OverlayNode> nodes) {
    return Stream.generate(() -> nodes.remove(ring.random().nextInt(nodes.size())))
        .limit(nodes.size() / 2)
        .toList();
  }

  private static List<Id> ids(List<OverlayNode> nodes) {
    return nodes.stream().map(OverlayNode::id).toList();
  }

  /** Describes why the live nodes are not one ring, or returns empty. */
  private Optional<String> disagreement() {
    return joining > 0
        ? Optional.of(joining + " nodes have not joined")
        : disagreement(ring.members());
  }

  private static Optional<String> disagreement(List<OverlayNode> nodes) {
    return RingAgreement.disagreement(nodes.stream().map(OverlayNode::ring).toList());
  }

  private static @Nullable Double seconds(Optional<Duration> duration) {
    return duration.map(time -> time.toNanos() / 1e9).orElse(null);
  }
}
