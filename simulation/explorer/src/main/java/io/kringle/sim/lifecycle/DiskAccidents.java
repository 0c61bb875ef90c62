package io.kringle.sim.lifecycle;

import io.kringle.Finding;
import io.kringle.Health;
import io.kringle.Kringle;
import io.kringle.NodeInfo;
import io.kringle.RingHealth;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import io.kringle.storage.memory.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Makes simulated disks full or slow for a while, and checks that the ring reports it. The operator
 * does nothing but watch: {@code status} must name the cause while it lasts, and the ring must
 * recover in time when it is gone.
 */
record DiskAccidents(
    RingContext context, Fleet fleet, OperatorTerminal terminal, Operator operator) {
  private static final Duration DEADLINE = Duration.ofSeconds(30);
  private static final Duration MIN_FULL = Duration.ofSeconds(1);
  private static final Duration MAX_FULL = Duration.ofSeconds(12);
  private static final Duration MIN_COMMIT = Duration.ofMillis(200);
  private static final Duration MAX_COMMIT = Duration.ofSeconds(2);

  /** Longer than a node takes to forget that its disk was slow. */
  private static final int SLOW_SECONDS = 15;

  void fullDisks() {
    if (!begin()) {
      return;
    }
    SeededRandom random = context.random();
    List<SimulatedMachine> victims =
        random.some(fleet.members(), random.between(1, fleet.members().size()));
    terminal.note("the disks of " + victims + " are full");
    victims.forEach(victim -> fleet.ring().fullDisk(victim.number(), true));
    within(
        "a failed storage to be reported",
        () ->
            victims.stream().anyMatch(victim -> !is(victim, Health::isLive))
                && hasFinding(RingHealth::problems, Finding.STORAGE_FAILED));
    context.sleep(random.between(MIN_FULL, MAX_FULL));
    terminal.note("the disks have space again");
    victims.forEach(victim -> fleet.ring().fullDisk(victim.number(), false));
    within(
        "all nodes to be ready",
        () -> fleet.members().stream().allMatch(member -> is(member, Health::isReady)));
    context.faultBegins(Duration.ZERO);
  }

  void slowDisk() {
    if (!begin()) {
      return;
    }
    SimulatedMachine victim = context.random().pick(fleet.members());
    Duration commit = context.random().between(MIN_COMMIT, MAX_COMMIT);
    terminal.note("a write of %s takes %d ms".formatted(victim, commit.toMillis()));
    fleet.ring().slowDisk(victim.number(), commit);
    within(
        victim + " to be reported, and to hand over",
        () -> {
          put();
          return hasFinding(RingHealth::warnings, Finding.DISK_SLOW) && !leads(victim);
        });
    for (int second = 0; second < SLOW_SECONDS; second++) {
      put();
      // Lost messages may cause an election, which any voter can win.
      if (!context.isNetworkUnreliable() && leads(victim)) {
        context.fail(victim + " leads again although its disk is slow");
      }
      context.sleep(Duration.ofSeconds(1));
    }
    terminal.note("the disk is fast again");
    fleet.ring().slowDisk(victim.number(), SimulatedDisk.QUICK);
    within("the warning to end", () -> !hasFinding(RingHealth::warnings, Finding.DISK_SLOW));
    context.faultBegins(Duration.ZERO);
  }

  /** Waits until no other fault is active; returns false if the nodes have no disks. */
  private boolean begin() {
    if (fleet.hasDisks()) {
      operator.awaitCalm();
      operator.awaitStatus();
      context.faultBegins(RingContext.OPERATOR_TIMEOUT);
      context.count(UnplannedFaults.FAULTS);
    }
    return fleet.hasDisks();
  }

  private void put() {
    String key = "disk-accident/" + context.random().word();
    boolean hasFailed = terminal.askAny(node -> node.store().put(key, "value")).isEmpty();
    if (hasFailed && !context.isNetworkUnreliable()) {
      context.fail("a put has failed, although only one disk is slow");
    }
  }

  private void within(String what, BooleanSupplier condition) {
    long begun = context.now();
    terminal.retry(what, () -> Optional.of(true).filter(any -> condition.getAsBoolean()));
    if (context.now() - begun > DEADLINE.toNanos()) {
      context.fail("waited more than %d s for %s".formatted(DEADLINE.toSeconds(), what));
    }
  }

  private boolean is(SimulatedMachine machine, Function<Health, Boolean> property) {
    return terminal.ask(machine, Kringle::health).map(property).orElse(false);
  }

  private boolean hasFinding(Function<RingHealth, List<String>> lines, Finding finding) {
    RingHealth health = terminal.insist("the status", node -> node.members().list()).health();
    return lines.apply(health).stream()
        .anyMatch(line -> Finding.of(line).equals(Optional.of(finding)));
  }

  private boolean leads(SimulatedMachine machine) {
    NodeInfo node = terminal.retry("a description", () -> terminal.ask(machine, Kringle::describe));
    return node.arcs().stream().anyMatch(arc -> arc.leader().equals(Optional.of(node.id())));
  }
}
