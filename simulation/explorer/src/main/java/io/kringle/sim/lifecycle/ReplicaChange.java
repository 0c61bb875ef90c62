package io.kringle.sim.lifecycle;

import io.kringle.Finding;
import io.kringle.MemberList;
import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Simulates a change of the number of replicas, and checks what {@code status} says meanwhile. */
record ReplicaChange(
    RingContext context, Fleet fleet, OperatorTerminal terminal, Operator operator) {
  void run() {
    int higher = Operator.REPLICAS + context.random().between(1, 2);
    while (fleet.members().size() < higher) {
      operator.awaitReady(operator.add());
    }
    operator.awaitOk();
    operator.replicas = higher;
    changeTo(higher);
    changeTo(Operator.REPLICAS);
    operator.replicas = Operator.REPLICAS;
  }

  private void changeTo(int replicas) {
    List<SimulatedMachine> machines =
        context.random().some(fleet.members(), fleet.members().size());
    for (SimulatedMachine machine : machines) {
      operator.stop(machine);
      terminal.note("set replicas = %d on %s".formatted(replicas, machine));
      fleet.ring().configure(machine.number(), Map.of("replicas", replicas));
      operator.start(machine);
      operator.awaitReady(machine);
      boolean isMixed = machine != machines.getLast();
      await(
          "status to say whether the settings differ",
          ring -> ring.health().isOk() && differs(ring) == isMixed);
      operator.awaitOk();
    }
    await(
        "all arcs to have " + replicas + " replicas",
        ring ->
            ring.health().isOk()
                && ring.arcs().stream().allMatch(arc -> arc.members().size() == replicas));
  }

  private static boolean differs(MemberList ring) {
    return ring.health().actions().stream()
        .map(Finding::of)
        .anyMatch(Optional.of(Finding.SETTINGS_DIFFER)::equals);
  }

  private void await(String what, Predicate<MemberList> condition) {
    terminal.retry(what, () -> terminal.askAny(node -> node.members().list()).filter(condition));
  }
}
