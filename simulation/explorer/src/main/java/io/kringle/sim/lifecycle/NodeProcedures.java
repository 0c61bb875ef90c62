package io.kringle.sim.lifecycle;

import io.kringle.sim.SeededRandom;
import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Simulates the {@linkplain Procedure operations} that add, replace or remove nodes. */
record NodeProcedures(RingContext context, SeededRandom random, Fleet fleet, Operator operator) {
  private static final int MAX_MEMBERS = 6;
  private static final Duration MIN_GAP = Duration.ofMillis(100);
  private static final Duration MAX_GAP = Duration.ofSeconds(20);

  private List<SimulatedMachine> inRandomOrder() {
    return random.some(fleet.members(), fleet.members().size());
  }

  /** Lets the time pass that a machine needs to start a process. */
  private void pause() {
    context.sleep(random.between(MIN_GAP, MAX_GAP));
  }

  void rollingRestart() {
    for (SimulatedMachine machine : inRandomOrder()) {
      operator.stop(machine);
      pause();
      operator.start(machine);
      operator.awaitReady(machine);
      operator.awaitOk();
    }
  }

  void updateInPlace() {
    long began = operator.beginUpdate();
    boolean throwsDisksAway = fleet.hasDisks() && random.chance(0.5);
    for (SimulatedMachine machine : inRandomOrder()) {
      operator.stop(machine);
      if (throwsDisksAway) {
        operator.erase(machine);
      }
      pause();
      operator.start(machine);
      operator.awaitReplacement(machine, began);
    }
  }

  void updateWithExtraNode() {
    long began = operator.beginUpdate();
    boolean lingers = random.chance(0.5);
    for (SimulatedMachine old : inRandomOrder()) {
      operator.awaitReplacement(operator.add(), began);
      if (lingers) {
        pause();
      }
      fleet.count(old, false);
      operator.stop(old);
      fleet.retire(old);
    }
  }

  void replaceDisks() {
    for (SimulatedMachine machine : inRandomOrder()) {
      operator.destroy(machine);
      pause();
      operator.start(machine);
      operator.awaitStatus();
    }
  }

  void replaceWithExtraNode() {
    for (SimulatedMachine old : inRandomOrder()) {
      grow(1);
      remove(old);
      operator.awaitOk();
    }
  }

  void replaceWithoutExtraNode() {
    for (SimulatedMachine old : inRandomOrder()) {
      remove(old);
      pause();
      grow(1);
    }
  }

  void scale() {
    int size = fleet.members().size();
    if (size == Operator.REPLICAS || (size < MAX_MEMBERS && random.chance(0.5))) {
      grow(random.between(1, MAX_MEMBERS - size));
    }
    int surplus = fleet.members().size() - Operator.REPLICAS;
    for (SimulatedMachine old : random.some(fleet.members(), random.between(1, surplus))) {
      remove(old);
      operator.awaitOk();
    }
  }

  void leaveAndReturn() {
    for (SimulatedMachine machine : inRandomOrder()) {
      operator.leave(machine);
      machine.loseDisk(true);
      pause();
      operator.start(machine);
      operator.awaitReady(machine);
      operator.awaitOk();
    }
  }

  private void grow(int nodes) {
    Stream.generate(operator::add).limit(nodes).toList().forEach(operator::awaitReady);
    operator.awaitOk();
  }

  private void remove(SimulatedMachine machine) {
    operator.leave(machine);
    fleet.retire(machine);
  }
}
