package io.kringle.sim.stack;

import io.kringle.sim.FaultKind;
import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedProcess;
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
  private final List<SimulatedProcess<StackNode>> clients;
  private final List<FaultKind> kinds;
  private final long end;

  ClientFaults(
      RunContext context,
      List<SimulatedProcess<StackNode>> clients,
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
      context.after(context.random().about(MEAN_INTERVAL), this::inject);
    }
  }

  private void inject() {
    long left = end - context.now();
    if (left <= 0) {
      return;
    }
    SimulatedProcess<StackNode> client = context.random().pick(clients);
    Duration absence =
        Duration.ofNanos(
            Math.min(left, context.random().between(MIN_ABSENCE, MAX_ABSENCE).toNanos()));
    FaultKind kind = context.random().pick(kinds);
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

  private void crash(SimulatedProcess<StackNode> client) {
    if (context.random().chance(0.5)) {
      client.kill();
    } else {
      client.vanish();
    }
  }

  /** Ends a graceful stop that is not finished yet, as a supervisor does. */
  private static void restart(SimulatedProcess<StackNode> client) {
    if (client.isLeaving()) {
      client.kill();
    }
    client.startIfDown();
  }
}
