package io.kringle.sim.lifecycle;

import io.kringle.MemberList;
import io.kringle.ring.Id;
import io.kringle.ring.placement.RebalancePlanner;
import io.kringle.ring.placement.RebalancePlanner.Move;
import io.kringle.sim.FaultKind;
import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import io.kringle.spi.MoveService;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Carries out {@link Procedure#REBALANCE} as {@code kringle rebalance --apply} does. */
record Rebalancing(
    RingContext context,
    Fleet fleet,
    OperatorTerminal terminal,
    Operator operator,
    UnplannedFaults faults) {

  /** Half of the default of {@code ring.leaf-set-size}. */
  private static final int LEAVES_PER_SIDE = 8;

  private static final Duration MIN_FAULT_DELAY = Duration.ofMillis(50);
  private static final Duration MAX_FAULT_DELAY = Duration.ofSeconds(2);

  void run() {
    MemberList ring = terminal.insist("the list of members", node -> node.members().list());
    List<RebalancePlanner.Node> nodes =
        ring.members().stream()
            .map(member -> new RebalancePlanner.Node(Id.ofHex(member.id()), ""))
            .toList();
    for (Move move : new RebalancePlanner(Operator.REPLICAS, LEAVES_PER_SIDE).plan(nodes)) {
      // A node that was destroyed meanwhile may have another id.
      fleet.members().stream()
          .filter(machine -> hasId(machine, move.from()))
          .findFirst()
          .ifPresent(machine -> move(machine, move));
    }
  }

  private static boolean hasId(SimulatedMachine machine, Id id) {
    return machine.self().id().equals(id);
  }

  /** Repeats the command until the node has its new id, as the guide says for interruptions. */
  private void move(SimulatedMachine machine, Move move) {
    terminal.note(
        "move %s from %s to %s".formatted(machine, move.from().brief(), move.to().brief()));
    fleet.count(machine, false);
    interrupt(machine);
    var unused =
        terminal.retry(
            "the move of " + machine,
            () -> hasId(machine, move.to()) ? Optional.of(true) : attempt(machine, move));
    operator.awaitReady(machine);
    var unusedStatus = awaitEnd(machine);
    operator.awaitOk();
  }

  /** A move is short, so a random fault would rarely hit it. */
  private void interrupt(SimulatedMachine machine) {
    FaultKind kind = context.random().pick(List.of(FaultKind.PARTITION, FaultKind.CRASH));
    FaultKind possible = fleet.hasDisks() ? kind : FaultKind.PARTITION;
    context.after(
        context.random().between(MIN_FAULT_DELAY, MAX_FAULT_DELAY),
        () -> faults.inject(possible, machine));
  }

  private Optional<Boolean> attempt(SimulatedMachine machine, Move move) {
    return terminal
        .askAny(
            node ->
                node.feature(MoveService.class)
                    .start(move.from().toString(), move.to().toString(), Operator.TIMEOUT))
        .map(started -> awaitEnd(machine))
        .flatMap(status -> terminal.failed(status.state() + " " + status.detail()));
  }

  private MoveService.Status awaitEnd(SimulatedMachine machine) {
    return terminal.retry(
        "the end of the move of " + machine,
        () ->
            terminal
                .ask(machine, node -> node.feature(MoveService.class).status(node.id()))
                .filter(
                    status ->
                        status.state() == MoveService.State.IDLE
                            || status.state() == MoveService.State.FAILED));
  }
}
