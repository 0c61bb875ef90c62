package io.kringle.sim.lifecycle;

import io.kringle.Kringle;
import io.kringle.RingHealth;
import io.kringle.sim.FaultKind;
import io.kringle.sim.Figure;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import io.kringle.sim.fleet.Traffic;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Simulates an administrator who follows the operations guide, {@code docs/guides/operations.md}.
 * Like a real operator, it knows only what readiness and {@code status} tell it.
 */
final class Operator {
  static final Figure DESTROYED =
      Figure.total("destroyed", "nodes destroyed with their disks at a moment when status said ok");

  /** The default of the setting {@code replicas}. */
  static final int REPLICAS = 3;

  /** The default timeout of {@code leave} and {@code rebalance}. */
  static final Duration TIMEOUT = Duration.ofMinutes(10);

  private static final double LOSES_A_NODE = 0.12;
  private static final Duration MIN_ABSENCE = Duration.ofSeconds(1);
  private static final Duration MAX_ABSENCE = Duration.ofSeconds(90);

  private final RingContext context;
  private final SeededRandom random;
  private final Fleet fleet;
  private final OperatorTerminal terminal;
  private final Traffic traffic;
  private final UnplannedFaults faults;

  /**
   * The highest setting {@code replicas} of any member. With fewer nodes, status awaits the lost.
   */
  int replicas = REPLICAS;

  Operator(
      RingContext context, OperatorTerminal terminal, Traffic traffic, UnplannedFaults faults) {
    this.context = context;
    this.terminal = terminal;
    this.traffic = traffic;
    this.faults = faults;
    random = context.random();
    fleet = context.fleet();
  }

  /** Completes a new ring, which may already have its founder, and starts its clients. */
  void install(int members, int clients) {
    terminal.note("install %d members and %d clients".formatted(members, clients));
    fleet.members().forEach(this::awaitReady);
    while (fleet.members().size() < members) {
      awaitReady(fleet.add(false));
    }
    awaitStatus();
    for (int i = 0; i < clients; i++) {
      awaitReady(fleet.add(true));
    }
  }

  /** Waits until {@code status} says ok. Sometimes a node is then lost, and is replaced. */
  void awaitOk() {
    awaitStatus();
    while (faults.has(FaultKind.DISK_LOSS) && random.chance(LOSES_A_NODE)) {
      loseAndReplace(random.pick(fleet.members()));
    }
  }

  /** Waits until {@code status} says ok, and returns at that very moment. */
  void awaitStatus() {
    terminal.retry(
        "status to say ok",
        () ->
            terminal
                .askAny(node -> node.members().list())
                .flatMap(members -> ifOk(members.health())));
    terminal.note("status says ok");
    traffic.drivers().forEach(Driver::statusIsOk);
  }

  private Optional<RingHealth> ifOk(RingHealth health) {
    return health.isOk()
        ? Optional.of(health)
        : terminal.failed("%s %s %s".formatted(health.state(), health.problems(), health.risks()));
  }

  void awaitReady(SimulatedMachine machine) {
    terminal.retry(
        machine + " to be ready",
        () ->
            terminal
                .ask(machine, Kringle::health)
                .flatMap(health ->
                    health.isReady() && machine.hasJoined()
                        ? Optional.of(health)
                        : terminal.failed(health.problems().toString())));
    terminal.note(machine + " is ready");
    fleet.count(machine, true);
  }

  /** Waits for a node during an update that has begun at a time, and in which no node fails. */
  void awaitReplacement(SimulatedMachine machine, long updateNanos) {
    awaitReady(machine);
    traffic.drivers().forEach(driver -> driver.replacementIsReady(updateNanos));
  }

  /**
   * Begins an update, and returns the time. Readiness does not promise that another node can fail,
   * so none does.
   */
  long beginUpdate() {
    awaitCalm();
    awaitStatus();
    return context.now();
  }

  /** Destroys a node and its disk. {@code status} must have said ok at this moment. */
  void destroy(SimulatedMachine machine) {
    terminal.note("destroy " + machine + " and its disk");
    context.count(DESTROYED);
    if (random.chance(0.5)) {
      machine.vanish();
    } else {
      machine.kill();
    }
    erase(machine);
  }

  /** Destroys a node when {@code status} has just said ok, and replaces it after a while. */
  void loseAndReplace(SimulatedMachine machine) {
    destroy(machine);
    List<SimulatedMachine> others =
        fleet.members().stream().filter(other -> other != machine).toList();
    if (others.size() >= replicas && random.chance(0.5)) {
      awaitStatus();
    } else {
      context.sleep(random.between(MIN_ABSENCE, MAX_ABSENCE));
    }
    start(machine);
    awaitReady(machine);
    awaitStatus();
  }

  /** Empties the disk of a node that is down. Half of the nodes have an id that outlives it. */
  void erase(SimulatedMachine machine) {
    boolean keepsId = random.chance(0.5);
    terminal.note("%s has an empty disk and %s id".formatted(machine, keepsId ? "its" : "a new"));
    machine.loseDisk(keepsId);
  }

  SimulatedMachine add() {
    SimulatedMachine machine = fleet.add(false);
    terminal.note("add " + machine);
    return machine;
  }

  void start(SimulatedMachine machine) {
    terminal.note("start " + machine);
    machine.startIfDown();
  }

  /** Stops a node as SIGTERM does. */
  void stop(SimulatedMachine machine) {
    terminal.note("stop " + machine);
    if (!fleet.hasDisks()) {
      fleet.count(machine, false);
    }
    machine.stop();
    terminal.await(machine + " to stop", () -> !machine.isUp());
    if (!fleet.hasDisks()) {
      erase(machine);
    }
  }

  /** Makes a node leave, with {@code --force} if too few nodes remain. */
  void leave(SimulatedMachine machine) {
    boolean isForced = fleet.members().size() <= REPLICAS;
    terminal.note("leave " + (isForced ? "--force " : "") + machine);
    fleet.count(machine, false);
    terminal.retry(
        machine + " to leave",
        () -> {
          machine.noteLeaving();
          return terminal.ask(
              machine, node -> node.leave(isForced, TIMEOUT).thenApply(left -> true));
        });
    machine.disable();
    terminal.note(machine + " has left");
  }

  void endCalm() {
    faults.allow(true);
  }

  /** Waits until no node has a fault, and keeps it so until {@link #endCalm}. */
  void awaitCalm() {
    faults.allow(false);
    terminal.await(
        "all nodes to run",
        () -> !faults.isActive() && fleet.all().stream().allMatch(SimulatedMachine::isUp));
  }
}
