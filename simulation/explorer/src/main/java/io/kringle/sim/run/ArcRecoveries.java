package io.kringle.sim.run;

import io.kringle.GapRecovery;
import io.kringle.Kringle;
import io.kringle.RecoveryConsent;
import io.kringle.replication.UnavailableArc;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Simulates an administrator who forces key ranges back into service after they have lost most of
 * their replicas. The administrator runs {@code arc recover} after the faults, wherever a node's
 * health asks for it, and for a gap if the faults may have left one. Any other arc without a leader
 * fails the run. The checks for lost writes still apply.
 */
final class ArcRecoveries {
  /** Longer than a member needs to return after the faults, and shorter than the time to heal. */
  private static final Duration DELAY = Duration.ofSeconds(30);

  /** Longer than a recovery takes, so that two never run at the same time. */
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(3);

  private final RingContext context;

  /** Whether a command was issued since the last poll, and so may still be running. */
  private boolean isBusy;

  private record Command(SimulatedMachine member, UnavailableArc arc) {}

  ArcRecoveries(RingContext context) {
    this.context = context;
  }

  void begin() {
    context.after(DELAY, () -> context.every(POLL_INTERVAL, this::poll));
  }

  /** Visits the replicas of the arcs that any node reports as blocked; all but the best refuse. */
  private void poll() {
    if (isBusy) {
      isBusy = false;
      return;
    }
    Set<Long> blocked =
        context.fleet().awake().stream()
            .flatMap(ArcRecoveries::unavailable)
            .filter(arc -> arc.isBlocked() && arc.duration().compareTo(DELAY) >= 0)
            .map(UnavailableArc::number)
            .collect(Collectors.toSet());
    List<Command> commands = new ArrayList<>();
    for (SimulatedMachine member : context.fleet().awake()) {
      unavailable(member)
          .filter(arc -> blocked.contains(arc.number()))
          .forEach(arc -> commands.add(new Command(member, arc)));
    }
    if (commands.isEmpty() && context.losses().isConsulted()) {
      context.fleet().awake().stream().findFirst().ifPresent(this::declareGapEmpty);
    }
    runInTurn(commands);
  }

  /**
   * Damage to all logs of a range may leave it without a replica. Any node that has one objects.
   */
  private void declareGapEmpty(SimulatedMachine member) {
    Kringle node = member.running().orElseThrow().kringle();
    context.onSuccess(
        node.members().list(),
        ring ->
            ring.gaps().stream()
                .findFirst()
                .ifPresent(gap ->
                    context.onSuccess(
                        node.recoverGap(gap, RecoveryConsent.LOSE_RECORDS), this::log)));
  }

  private void log(GapRecovery result) {
    if (result.recovered()) {
      context.log("the simulated operator declares %s empty".formatted(result.range()));
    }
  }

  private static Stream<UnavailableArc> unavailable(SimulatedMachine member) {
    return member.stack().replication().unavailableArcs().stream();
  }

  /** Runs one command after another, as {@code arc recover --all} does. */
  private void runInTurn(List<Command> commands) {
    if (commands.isEmpty()) {
      return;
    }
    SimulatedMachine member = commands.get(0).member();
    UnavailableArc arc = commands.get(0).arc();
    List<Command> rest = commands.subList(1, commands.size());
    if (member.running().isEmpty()) {
      runInTurn(rest);
      return;
    }
    isBusy = true;
    Kringle node = member.running().orElseThrow().kringle();
    context.onOutcome(
        node.recover(
            HexFormat.of().toHexDigits(arc.number()),
            context.losses().isConsulted()
                ? RecoveryConsent.LOSE_RECORDS
                : RecoveryConsent.LOSE_WRITES),
        result -> {
          if (result.recovered()) {
            context.log(
                "the simulated operator recovers the key range %s, which lost its majority, from the replica on %s"
                    .formatted(arc.arc(), member));
            runInTurn(rest.stream().filter(each -> each.arc().number() != arc.number()).toList());
          } else {
            runInTurn(rest);
          }
        },
        failure -> runInTurn(rest));
  }
}
