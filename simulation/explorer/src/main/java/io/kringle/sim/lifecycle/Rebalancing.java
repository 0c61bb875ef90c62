package io.kringle.sim.lifecycle;

import io.kringle.Kringle;
import io.kringle.MemberList;
import io.kringle.NodeInfo;
import io.kringle.node.operations.RebalanceEndpoint;
import io.kringle.node.operations.Rebalancer;
import io.kringle.ring.Id;
import io.kringle.sim.FaultKind;
import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import io.kringle.spi.MoveService;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Simulates an administrator who runs {@code kringle rebalance --apply}, with its real code. */
final class Rebalancing implements RebalanceEndpoint {
  private static final Duration MIN_FAULT_DELAY = Duration.ofMillis(50);
  private static final Duration MAX_FAULT_DELAY = Duration.ofSeconds(2);

  private final RingContext context;
  private final Fleet fleet;
  private final OperatorTerminal terminal;
  private final Operator operator;
  private final UnplannedFaults faults;
  private final Set<SimulatedMachine> moved = new HashSet<>();
  private String lastProgress = "";

  Rebalancing(
      RingContext context, OperatorTerminal terminal, Operator operator, UnplannedFaults faults) {
    this.context = context;
    this.terminal = terminal;
    this.operator = operator;
    this.faults = faults;
    fleet = context.fleet();
  }

  /** Repeats the command while it reports a problem, such as an interrupted move. */
  void run() {
    terminal.retry(
        "the ring to be balanced",
        () -> {
          List<String> problems = new Rebalancer(this, Operator.TIMEOUT).apply().problems();
          return problems.isEmpty() ? Optional.of(true) : terminal.failed(problems.toString());
        });
    fleet.members().forEach(operator::awaitReady);
    operator.awaitOk();
  }

  private <T> T ask(Function<Kringle, CompletionStage<T>> command) {
    return terminal.askAny(command).orElseThrow(() -> new TransientFailure(terminal.lastError()));
  }

  /** The command takes a lease that it cannot read for a free one. */
  @Override
  public boolean isMoving() {
    return terminal
        .askAny(node -> node.leases().status(MoveService.LEASE))
        .flatMap(status -> status)
        .isPresent();
  }

  @Override
  public Survey survey() {
    MemberList ring = ask(node -> node.members().list());
    List<String> responded = ring.reports().stream().map(NodeInfo::id).toList();
    return new Survey(
        ring.members().stream().filter(member -> responded.contains(member.id())).toList(),
        ring.members().size(),
        ring.health().problems(),
        ring.health().risks());
  }

  @Override
  public MoveService.Status status(String id) {
    return ask(node -> node.feature(MoveService.class).status(id));
  }

  @Override
  public MoveService.Status start(String id, String target, Duration timeout) {
    fleet.members().stream()
        .filter(member -> member.self().id().equals(Id.ofHex(id)))
        .forEach(this::interrupt);
    return ask(node -> node.feature(MoveService.class).start(id, target, timeout));
  }

  /** A move is short, so a random fault would rarely hit it. */
  private void interrupt(SimulatedMachine machine) {
    fleet.count(machine, false);
    FaultKind kind =
        fleet.hasDisks() && context.random().chance(0.5) ? FaultKind.CRASH : FaultKind.PARTITION;
    if (moved.add(machine)) {
      context.after(
          context.random().between(MIN_FAULT_DELAY, MAX_FAULT_DELAY),
          () -> faults.inject(kind, machine));
    }
  }

  @Override
  public RuntimeException unavailable(String reason) {
    return new RingContext.Abort(reason);
  }

  @Override
  public long nanos() {
    return context.now();
  }

  @Override
  public void sleep(Duration time) {
    context.sleep(time);
  }

  @Override
  public void progress(String line) {
    if (!line.equals(lastProgress)) {
      terminal.note("rebalance: " + line);
    }
    lastProgress = line;
  }
}
