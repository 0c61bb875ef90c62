package io.kringle.workloads.scale;

import io.kringle.Kringle;
import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.replication.ArcHealth;
import io.kringle.replication.ArcStatus;
import io.kringle.sim.RunContext;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.fleet.SimulatedMachine;
import io.kringle.testing.SimulatedRing;
import io.kringle.testing.StackFilter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** Starts the nodes of the scalability simulation, and replaces some of them under load. */
final class ScaleFleet implements Fleet.Listener {
  /** A ring grows by this share of its size in each second, so that large rings form quickly. */
  private static final double GROWTH = 0.05;

  private static final Duration MAX_JOIN_INTERVAL = Duration.ofMillis(200);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
  private static final Duration MAX_SETTLING = Duration.ofMinutes(5);
  private static final Duration MAX_PREPARATION = Duration.ofMinutes(30);

  /** The nodes begin one after the other, within this time. */
  private static final Duration STAGGER = Duration.ofSeconds(10);

  private static final int MAX_CANDIDATES = 20;

  private final ScalePlan plan;
  private final ScaleContext context;
  private final List<Work> work;
  private final List<ScaleNode> nodes = new ArrayList<>();
  private final Fleet fleet;
  private final SimulatedRing<Kringle> ring;

  /** The slot of the node that is being created. */
  private int nextSlot;

  private boolean isWorking;
  private int replaced;

  /** Starts the first node. */
  ScaleFleet(ScalePlan plan, ScaleContext context, List<Work> work) {
    this.plan = plan;
    this.context = context;
    this.work = work;
    fleet =
        new Fleet(
            new RunContext(context.simulation(), new KryoCodec(Schemas.all()), WorldFilter.NONE));
    fleet.found(
        SimulatedRing.builder().set("transport.max-connections", plan.maxConnections()),
        StackFilter.NONE,
        this);
    ring = fleet.ring();
    nodes.get(0).machine().disable();
    context.joined(nodes.get(0));
  }

  @Override
  public void created(Application process) {
    ScaleNode node = new ScaleNode(process, nextSlot);
    nodes.add(node);
    work.forEach(each -> each.install(node));
  }

  SimulatedRing<Kringle> ring() {
    return ring;
  }

  int replaced() {
    return replaced;
  }

  /** Starts the other nodes, and waits until each leads a fully replicated arc. */
  void form(LongConsumer progress) {
    for (int slot = 1; slot < plan.nodes(); slot++) {
      add(slot);
      ring.run(
          Duration.ofNanos(Math.min(MAX_JOIN_INTERVAL.toNanos(), (long) (1e9 / (GROWTH * slot)))));
      progress.accept(context.members().size());
    }
    Duration deadline = ring.now().plus(MAX_SETTLING);
    while (unsettled() > 0) {
      if (ring.now().compareTo(deadline) > 0) {
        throw new IllegalStateException(
            unsettled()
                + " nodes have not joined, or lead no healthy arc "
                + context.outcomes().examples());
      }
      ring.run(POLL_INTERVAL);
    }
    progress.accept(plan.nodes());
  }

  private long unsettled() {
    return plan.nodes() - context.members().stream().filter(this::isSettled).count();
  }

  private boolean isSettled(ScaleNode node) {
    List<ArcStatus> led =
        arcs(node).stream().filter(arc -> arc.leader().equals(Optional.of(node.id()))).toList();
    return !led.isEmpty()
        && led.stream().allMatch(arc -> arc.health().state() == ArcHealth.State.OK);
  }

  private List<ArcStatus> arcs(ScaleNode node) {
    return node.machine().arcs();
  }

  private void add(int slot) {
    nextSlot = slot;
    SimulatedMachine machine = fleet.add(false);
    // A new process would be a second node in the slot.
    machine.disable();
    ScaleNode node = nodes.get(machine.number());
    context
        .outcomes()
        .follow(
            MeasuredOperation.of(node, "join", node.id()),
            ring.joined(node.machine().number()),
            kringle -> {
              context.joined(node);
              if (isWorking) {
                work.forEach(each -> each.prepare(node));
                start(node);
              }
            });
  }

  /** Prepares the work of all nodes, and reports the virtual seconds that have passed. */
  void prepareWork(LongConsumer progress) {
    Duration began = ring.now();
    staggered(node -> work.forEach(each -> each.prepare(node)));
    ring.run(STAGGER);
    while (!isPrepared()) {
      Duration passed = ring.now().minus(began);
      if (passed.compareTo(MAX_PREPARATION) > 0) {
        throw new IllegalStateException("some watches have not caught up after " + passed);
      }
      progress.accept(passed.toSeconds());
      ring.run(POLL_INTERVAL);
    }
  }

  boolean isPrepared() {
    return work.stream().allMatch(Work::isPrepared);
  }

  private void staggered(Consumer<ScaleNode> task) {
    for (ScaleNode node : context.members()) {
      Duration delay = STAGGER.multipliedBy(node.slot()).dividedBy(plan.nodes());
      context.simulation().at(delay, () -> task.accept(node));
    }
  }

  /** Starts the work of all nodes, and the churn. */
  void startWork() {
    isWorking = true;
    staggered(this::start);
    if (plan.churn() > 0) {
      double perMinute = plan.nodes() * plan.churn() / 100;
      context.every(
          Duration.ofNanos((long) (Duration.ofMinutes(1).toNanos() / perMinute)), this::replaceOne);
    }
  }

  private void start(ScaleNode node) {
    if (!node.hasDeparted()) {
      work.forEach(each -> each.start(node));
    }
  }

  /**
   * Spares the other replicas of an arc under repair. An arc that loses its majority for good waits
   * for an operator, and would hide a loss of data behind an expected failure.
   */
  private void replaceOne() {
    Stream.generate(context::anyMember)
        .limit(MAX_CANDIDATES)
        .filter(
            node ->
                arcs(node).stream()
                    .map(ArcStatus::arc)
                    .noneMatch(context.outcomes()::isUnderRepair))
        .findFirst()
        .ifPresent(this::replace);
  }

  private void replace(ScaleNode node) {
    context.departed(node, arcs(node).stream().map(ArcStatus::arc).toList());

    switch (replaced++ % 3) {
      case 0 -> node.machine().vanish();
      case 1 -> node.machine().kill();
      default -> {
        var unused = node.kringle().leave();
      }
    }
    add(node.slot());
  }
}
