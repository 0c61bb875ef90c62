package io.kringle.workloads.scale;

import io.kringle.replication.ArcHealth;
import io.kringle.replication.ArcStatus;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Starts the nodes of the scalability simulation, and replaces some of them under load. */
final class ScaleFleet {
  /** A ring grows by this share of its size in each second, so that large rings form quickly. */
  private static final double GROWTH = 0.05;

  private static final Duration MAX_JOIN_INTERVAL = Duration.ofMillis(200);
  private static final Duration MAX_SETTLING = Duration.ofMinutes(5);
  private static final int MAX_CANDIDATES = 20;

  final int nodes;
  final RingContext context;
  final Outcomes outcomes;

  /** The slot of each machine, by its number. A node that replaces another one takes its slot. */
  private final List<Integer> slots = new ArrayList<>(List.of(0));

  ScaleFleet(int nodes, RingContext context) {
    this.nodes = nodes;
    this.context = context;
    outcomes = new Outcomes(context::now);
  }

  int slot(Application node) {
    return slots.get(node.machine().number());
  }

  int replaced() {
    return slots.size() - nodes;
  }

  /** Starts the nodes besides the founder, and blocks until each leads a fully replicated arc. */
  void form() {
    for (int slot = 1; slot < nodes; slot++) {
      add(slot);
      context.sleep(
          Duration.ofNanos(Math.min(MAX_JOIN_INTERVAL.toNanos(), (long) (1e9 / (GROWTH * slot)))));
    }
    context.await(
        MAX_SETTLING,
        () ->
            context.fleet().all().stream()
                .filter(machine -> !isSettled(machine))
                .findFirst()
                .map(machine ->
                    machine + " has not joined, or leads no healthy arc " + outcomes.examples()));
  }

  private static boolean isSettled(SimulatedMachine machine) {
    if (!machine.hasJoined()) {
      return false;
    }
    Optional<Id> self = Optional.of(machine.self().id());
    List<ArcStatus> led = machine.arcs().stream().filter(arc -> arc.leader().equals(self)).toList();
    return !led.isEmpty()
        && led.stream().allMatch(arc -> arc.health().state() == ArcHealth.State.OK);
  }

  private void add(int slot) {
    slots.add(slot);
    SimulatedMachine machine = context.fleet().add(false);
    // A restart would hide that the process has ended.
    machine.disable();
    outcomes.follow(
        MeasuredOperation.of(machine.running().orElseThrow(), "join", machine.self().id()),
        context.fleet().ring().joined(machine.number()),
        joined -> {});
  }

  /** Replaces nodes at regular intervals, from a random phase on, until the faults end. */
  void startChurn(double percentPerMinute) {
    if (percentPerMinute > 0) {
      double nanos = Duration.ofMinutes(1).toNanos() / (nodes * percentPerMinute / 100);
      context.after(
          Duration.ofNanos((long) context.faultRandom().upTo(nanos)),
          () -> context.every(Duration.ofNanos((long) nanos), this::replaceOne));
    }
  }

  /**
   * Spares the other replicas of an arc under repair. An arc that loses its majority for good waits
   * for an operator, and would hide a loss of data behind an expected failure.
   */
  private void replaceOne() {
    Stream.generate(context::anyCaller)
        .limit(context.haveFaultsEnded() ? 0 : MAX_CANDIDATES)
        .flatMap(Optional::stream)
        .filter(node -> arcs(node).stream().noneMatch(outcomes::isUnderRepair))
        .findFirst()
        .ifPresent(this::replace);
  }

  private static List<Arc> arcs(Application node) {
    return node.machine().arcs().stream().map(ArcStatus::arc).toList();
  }

  private void replace(Application node) {
    outcomes.departed(arcs(node));
    context.fleet().retire(node.machine());
    switch (replaced() % 3) {
      case 0 -> node.machine().vanish();
      case 1 -> node.machine().kill();
      default -> {
        var _ = node.kringle().leave();
      }
    }
    add(slot(node));
  }
}
