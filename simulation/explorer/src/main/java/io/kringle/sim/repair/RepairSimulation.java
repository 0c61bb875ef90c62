package io.kringle.sim.repair;

import io.kringle.sim.LargeRings;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.overlay.Lookup;
import io.kringle.sim.overlay.OverlayNode;
import io.kringle.testkit.Latencies;
import io.kringle.testkit.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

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
  private final RepairRing ring;
  private final Simulation simulation;

  /**
   * Creates a simulation.
   *
   * @throws IOException if the latencies cannot be read
   */
  public RepairSimulation(RepairPlan plan) throws IOException {
    this(plan, WorldFilter.NONE);
  }

  RepairSimulation(RepairPlan plan, WorldFilter filter) throws IOException {
    this.plan = plan;
    Latencies latencies = LargeRings.latencies(plan.latencies(), plan.seed());
    ring = new RepairRing(plan.seed(), latencies, filter);
    simulation = ring.simulation();
  }

  /**
   * Forms the ring, and reports the number of active nodes to {@code progress}.
   *
   * @throws IllegalStateException if a node fails to join
   */
  public void form(LongConsumer progress) {
    LargeRings.form(simulation, plan.nodes(), i -> ring.start(), ring::size, progress);
    simulation.run(SETTLING);
  }

  /**
   * Injects the fault, and waits up to ten minutes for the ring to recover.
   *
   * @param progress receives the virtual seconds since the fault started or healed
   */
  public RepairReport repair(LongConsumer progress) {
    ring.faultBegins();
    return switch (plan.fault()) {
      case CRASH -> crash(progress);
      case SPLIT -> split(progress);
      case CROWD -> crowd(progress);
    };
  }

  private RepairReport crash(LongConsumer progress) {
    ring.vanish(ring.half());
    startLookup(LOOKUPS);
    AgreementMonitor watch = watch(ring::disagreement, progress);
    watch.watch(LOOKUP_INTERVAL.multipliedBy(LOOKUPS).plus(Lookup.MAX_DURATION), MAX_DURATION);
    RepairFigures.Crash figures = ring.lookups().figures();
    Optional<String> violation = ring.lookups().describeLastFailure();
    return report(figures, watch, violation.filter(log -> isTooLate(figures.correctAfter())));
  }

  private void startLookup(int count) {
    ring.startLookup();
    if (count > 1) {
      simulation.at(LOOKUP_INTERVAL, () -> startLookup(count - 1));
    }
  }

  private RepairReport split(LongConsumer progress) {
    List<OverlayNode> half = ring.half();
    List<OverlayNode> others = ring.othersThan(half);
    ring.cut(half, others);
    AgreementMonitor apart =
        watch(
            () -> RepairRing.disagreement(half).or(() -> RepairRing.disagreement(others)),
            progress);
    apart.watch(CUT, CUT);
    simulation.network().heal();
    AgreementMonitor together = watch(ring::disagreement, progress);
    together.watch(Duration.ZERO, MAX_DURATION);
    Optional<String> late =
        together
            .agreedAfter()
            .filter(RepairSimulation::isTooLate)
            .map(
                after ->
                    "the nodes took longer than allowed to agree on the ring's members; their last"
                        + " disagreement was: "
                        + together.lastDisagreement());
    return report(new RepairFigures.Split(apart.agreedAfter()), together, late);
  }

  private RepairReport crowd(LongConsumer progress) {
    for (int i = 0; i < plan.crowd(); i++) {
      ring.start();
    }
    AgreementMonitor watch = watch(ring::disagreement, progress);
    watch.watch(Duration.ZERO, MAX_DURATION);
    List<String> refusals = ring.refusals();
    return report(
        new RepairFigures.Crowd(plan.crowd(), refusals.size(), ring.joinMillis()),
        watch,
        refusals.stream().findFirst().map(first -> "refused: " + first));
  }

  private AgreementMonitor watch(Supplier<Optional<String>> disagreement, LongConsumer progress) {
    return new AgreementMonitor(simulation, disagreement, progress);
  }

  private static boolean isTooLate(Duration after) {
    return after.compareTo(TARGET) > 0;
  }

  private RepairReport report(
      RepairFigures figures, AgreementMonitor watch, Optional<String> late) {
    Optional<String> never =
        watch.agreedAfter().isPresent()
            ? Optional.empty()
            : Optional.of(
                "the nodes did not agree on one ring within "
                    + MAX_DURATION.toSeconds()
                    + " s: "
                    + watch.lastDisagreement());
    return new RepairReport(
        plan,
        figures,
        watch.agreedAfter(),
        never.or(() -> late),
        simulation.messages(),
        simulation.now() / 1e9,
        simulation.traceHash());
  }
}
