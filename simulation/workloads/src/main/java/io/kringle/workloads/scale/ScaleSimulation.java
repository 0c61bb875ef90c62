package io.kringle.workloads.scale;

import io.kringle.replication.ArcStatus;
import io.kringle.sim.Report;
import io.kringle.testing.RingInspector;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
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
  private final ScaleContext context;
  private final List<Work> work;
  private final ScaleFleet fleet;
  private final TrafficMeter traffic = new TrafficMeter();
  private final StateCensus state;
  private final LongSummaryStatistics connections = new LongSummaryStatistics();
  private final LongSummaryStatistics stored = new LongSummaryStatistics();
  private long startupMessages;

  /**
   * Starts the first node.
   *
   * @throws IllegalArgumentException if the connection limit is out of range
   */
  public ScaleSimulation(ScalePlan plan) {
    this.plan = plan;
    // Messages are immutable, and the other simulations test their serialization.
    simulation = new Simulation(plan.seed(), message -> message);
    context = new ScaleContext(simulation);
    work = plan.work().stream().map(kind -> kind.create(context)).toList();
    fleet = new ScaleFleet(plan, context, work);
    state = new StateCensus(roots(context.members().get(0)));
  }

  /** Forms the ring, and reports the number of its members. */
  public void form(LongConsumer progress) {
    checked(() -> fleet.form(progress));
  }

  /**
   * Opens the watches, and reports the virtual seconds that have passed. This is a cost of
   * starting, so it is reported apart from the steady costs.
   */
  public void prepare(LongConsumer progress) {
    long before = simulation.messages();
    checked(() -> fleet.prepareWork(progress));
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
    checked(
        () -> {
          long began = simulation.now();
          Runnable report =
              () -> progress.accept(Duration.ofNanos(simulation.now() - began).toSeconds());
          fleet.startWork();
          run(WARM_UP, report);
          simulation.watch(traffic);
          run(plan.duration(), report);
          simulation.watch((now, from, to, message) -> {});
          context.members().forEach(this::measureState);
          context.stopWork();
        });
  }

  private void run(Duration duration, Runnable afterStep) {
    for (Duration left = duration; left.compareTo(Duration.ZERO) > 0; left = left.minus(STEP)) {
      fleet.ring().run(left.compareTo(STEP) < 0 ? left : STEP);
      afterStep.run();
    }
  }

  private List<Object> roots(ScaleNode node) {
    return List.of(node.machine().stack(), node.kringle());
  }

  private void measureState(ScaleNode node) {
    state.count(node.id(), roots(node));
    connections.accept(RingInspector.connections(fleet.ring(), node.machine().number()));
    stored.accept(node.machine().arcs().stream().mapToLong(ArcStatus::records).sum());
  }

  /**
   * Lets the ring repair itself, reads back all data, and reports the virtual seconds that pass.
   */
  public void audit(LongConsumer progress) {
    checked(
        () -> {
          long began = simulation.now();
          Runnable report =
              () -> progress.accept(Duration.ofNanos(simulation.now() - began).toSeconds());
          run(Outcomes.REPAIR_TIME, report);
          work.forEach(Work::audit);
          long deadline = simulation.now() + MAX_CALL.toNanos();
          while ((context.outcomes().hasOpenCalls() || !fleet.isPrepared())
              && simulation.now() < deadline) {
            run(STEP, report);
          }
          context.outcomes().close();
          work.forEach(Work::check);
          fleet.ring().close();
        });
  }

  /** The simulated ring reports a fault of a node as a failed test. */
  private static void checked(Runnable phase) {
    try {
      phase.run();
    } catch (AssertionError broken) {
      throw new IllegalStateException(broken.getMessage(), broken);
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
    context.outcomes().describe(report);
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
    return context.outcomes().examples();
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
