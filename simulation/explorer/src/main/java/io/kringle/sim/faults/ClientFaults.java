package io.kringle.sim.faults;

import io.kringle.sim.FaultKind;
import io.kringle.sim.RunContext;
import io.kringle.sim.fleet.SimulatedMachine;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Crashes, stops and pauses the client nodes of a simulation, and restarts them. Applications
 * restart more often than members do, so these faults have their own schedule.
 */
final class ClientFaults {

  private static final Duration MEAN_INTERVAL = Duration.ofSeconds(5);
  private static final Duration MIN_ABSENCE = Duration.ofMillis(10);
  private static final Duration MAX_ABSENCE = Duration.ofSeconds(20);

  private final RunContext context;
  private final List<SimulatedMachine> clients;
  private final List<FaultKind> kinds;
  private final long end;

  ClientFaults(
      RunContext context,
      List<SimulatedMachine> clients,
      Set<FaultKind> allowed,
      Duration duration) {
    this.context = context;
    this.clients = clients;
    kinds =
        Stream.of(FaultKind.CRASH, FaultKind.CRASH, FaultKind.LEAVE, FaultKind.PAUSE)
            .filter(allowed::contains)
            .toList();
    end = context.now() + duration.toNanos();
  }

  /** Schedules the faults. Without clients, it draws no random number. */
  void begin() {
    if (!clients.isEmpty() && !kinds.isEmpty()) {
      context.after(context.faultRandom().about(MEAN_INTERVAL), this::inject);
    }
  }

  private void inject() {
    long left = end - context.now();
    if (left <= 0) {
      return;
    }
    SimulatedMachine client = context.faultRandom().pick(clients);
    Duration absence =
        Duration.ofNanos(
            Math.min(left, context.faultRandom().between(MIN_ABSENCE, MAX_ABSENCE).toNanos()));
    FaultKind kind = context.faultRandom().pick(kinds);
    if (client.isAwake() && !client.isLeaving()) {
      context.log("fault of %s for %d ms: %s".formatted(client, absence.toMillis(), kind));
      switch (kind) {
        case PAUSE -> client.pause(absence);
        case LEAVE -> client.stop();
        default -> crash(client);
      }
      context.after(absence, () -> restart(client));
    }
    begin();
  }

  private void crash(SimulatedMachine client) {
    if (context.faultRandom().chance(0.5)) {
      client.kill();
    } else {
      client.vanish();
    }
  }

  /** Ends a graceful stop that is not finished yet, as a supervisor does. */
  private static void restart(SimulatedMachine client) {
    if (client.isLeaving()) {
      client.kill();
    }
    client.startIfDown();
  }
}
