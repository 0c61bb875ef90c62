package io.kringle.workloads.scale;

import io.kringle.replication.ArcStatus;
import io.kringle.sim.Report;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.Traffic;
import io.kringle.testing.RingInspector;
import io.kringle.testing.SimulatedRing;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Measures what a node costs in a ring of complete nodes, which all do the same work while some are
 * replaced. Call {@link #form}, {@link #prepare}, {@link #work}, {@link #audit} and {@link
 * #describe} in this order. Each throws an {@link IllegalStateException} if a node throws or breaks
 * an invariant.
 */
public final class ScaleSimulation {
  private static final Duration WARM_UP = Duration.ofSeconds(30);
  private static final Duration STEP = Duration.ofSeconds(1);
  private static final Duration MAX_CALL = Duration.ofMinutes(5);

  private final ScalePlan plan;
  private final Simulation simulation;
  private final RingContext context;
  private final Traffic drivers;
  private final ScaleFleet fleet;
  private final TrafficMeter traffic = new TrafficMeter();
  private final StateCensus state;
  private final LongSummaryStatistics connections = new LongSummaryStatistics();
  private final LongSummaryStatistics stored = new LongSummaryStatistics();
  private long startupMessages;
  private Runnable reportProgress = () -> {};

  /**
   * Starts the first node.
   *
   * @throws IllegalArgumentException if the connection limit is out of range
   */
  public ScaleSimulation(ScalePlan plan) {
    this.plan = plan;
    // Messages are immutable, and the other simulations test their serialization.
    simulation = new Simulation(plan.seed(), message -> message);
    context = RingContext.on(simulation);
    fleet = new ScaleFleet(plan.nodes(), context);
    drivers =
        new Traffic(context, plan.work().stream().<Driver>map(kind -> kind.create(fleet)).toList());
    drivers.begin(
        SimulatedRing.builder().set("transport.max-connections", plan.maxConnections()),
        Optional.empty());
    state = new StateCensus(roots(context.fleet().joined().get(0)));
    context.every(STEP, () -> reportProgress.run());
  }

  /** Forms the ring, and reports the number of its members. */
  public void form(LongConsumer progress) {
    phase(seconds -> progress.accept(context.fleet().joined().size()), fleet::form);
  }

  /**
   * Opens the watches, and reports the virtual seconds that have passed. This is a cost of
   * starting, so it is reported apart from the steady costs.
   */
  public void prepare(LongConsumer progress) {
    long before = simulation.messages();
    phase(progress, () -> drivers.drivers().forEach(Driver::prepare));
    startupMessages = simulation.messages() - before;
  }

  /** Returns the virtual seconds that {@link #work} takes, including its warm-up. */
  public long workSeconds() {
    return WARM_UP.plus(plan.duration()).toSeconds();
  }

  /**
   * Lets the nodes work, measures their costs, and reports the virtual seconds that have passed.
   */
  public void work(LongConsumer progress) {
    phase(
        progress,
        () -> {
          drivers.startApplications();
          fleet.startChurn(plan.churn());
          context.sleep(WARM_UP);
          simulation.watch(traffic);
          context.sleep(plan.duration());
          simulation.watch((now, from, to, message) -> {});
          context.fleet().joined().forEach(this::measureState);
          context.faultsEnd();
          drivers.calmDown();
        });
  }

  private static List<Object> roots(Application node) {
    return List.of(node.machine().stack(), node.kringle());
  }

  private void measureState(Application node) {
    state.count(node.machine().self().id(), roots(node));
    connections.accept(RingInspector.connections(context.fleet().ring(), node.machine().number()));
    stored.accept(node.machine().arcs().stream().mapToLong(ArcStatus::records).sum());
  }

  /**
   * Lets the ring repair itself, reads back all data, and reports the virtual seconds that pass.
   */
  public void audit(LongConsumer progress) {
    phase(
        progress,
        () -> {
          context.sleep(Outcomes.REPAIR_TIME);
          drivers.audit();
          context.runUntil(() -> !fleet.outcomes.hasOpenCalls(), MAX_CALL);
          fleet.outcomes.close();
          drivers.drivers().forEach(Driver::checkHistory);
          context.fleet().close();
        });
  }

  private void phase(LongConsumer seconds, Runnable steps) {
    long began = context.now();
    reportProgress = () -> seconds.accept(Duration.ofNanos(context.now() - began).toSeconds());
    context.check(() -> context.attempt(steps));
    reportProgress.run();
    if (context.violation().isPresent()) {
      throw new IllegalStateException(context.violation().get());
    }
  }

  /** Fills in the report, and returns examples of the failures that the churn does not explain. */
  public List<String> describe(Report report) {
    int size = plan.nodes();
    double seconds = plan.duration().toNanos() / 1e9;
    report
        .add("nodes", size)
        .add("seed", plan.seed())
        .add("replaced", fleet.replaced(), "nodes that departed")
        .add(
            "startup_messages",
            startupMessages / size,
            "sent per node until all watches were current");
    fleet.outcomes.describe(report);
    CostBreakdown messages = traffic.messages();
    CostBreakdown bytes = traffic.bytes();
    CostBreakdown entries = state.entries();
    report
        .add(
            "mean",
            costs(
                messages.mean(size) / seconds,
                bytes.mean(size) / seconds,
                connections.getAverage(),
                entries.mean(size),
                stored.getAverage()),
            "the costs of the mean node")
        .add(
            "busiest",
            costs(
                messages.max() / seconds,
                bytes.max() / seconds,
                (double) connections.getMax(),
                entries.max(),
                (double) stored.getMax()),
            "the highest value of each cost on any node")
        .add(
            "messages_by_type",
            causes(messages, seconds),
            "the largest parts of messages_per_second")
        .add("bytes_by_type", causes(bytes, seconds), "the largest parts of bytes_per_second")
        .add("state_by_field", causes(entries, 1), "the largest parts of state_entries")
        .traffic(simulation)
        .wallTime()
        .peakHeap()
        .traceHash(simulation.traceHash());
    return fleet.outcomes.examples();
  }

  private static Report costs(
      double messages, double bytes, double connections, double entries, double records) {
    return new Report()
        .add("messages_per_second", messages, "sent and received")
        .add("bytes_per_second", bytes, "sent and received")
        .add("connections", connections, "open at the end")
        .add("state_entries", entries, "added to all collections in memory, at the end")
        .add("stored_records", records, "in the node's replicas, at the end");
  }

  private Report causes(CostBreakdown cost, double divisor) {
    return new Report()
        .add("mean", cost.causesOfMean(plan.nodes(), divisor))
        .add("busiest", cost.causesOfBusiest(divisor));
  }
}
