package io.kringle.sim.lifecycle;

import io.kringle.sim.FaultKind;
import io.kringle.sim.Figure;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import io.kringle.storage.memory.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Injects the faults that a ring promises to survive at any time: an unreliable network, drifting
 * clocks, and one node at a time that crashes, pauses, has a slow disk or is cut off. None of them
 * destroys data; the {@link Operator} does that when {@code status} allows it.
 */
final class UnplannedFaults {
  static final Figure FAULTS = Figure.total("faults", "crashes, pauses, slow disks and cuts");

  private static final Duration MEAN_INTERVAL = Duration.ofSeconds(30);
  private static final Duration SHORTEST = Duration.ofSeconds(1);
  private static final Duration LONGEST = Duration.ofSeconds(25);
  private static final Duration SLOW_COMMIT = Duration.ofMillis(100);
  private static final double MAX_SHARE_OF_MESSAGES = 0.01;
  private static final double MAX_DRIFT = 0.02;

  private final RingContext context;
  private final SeededRandom random;
  private final Fleet fleet;
  private final Set<FaultKind> kinds;
  private boolean isAllowed;
  private boolean isActive;

  UnplannedFaults(RingContext context, Fleet fleet, Set<FaultKind> kinds) {
    this.context = context;
    this.fleet = fleet;
    this.kinds = kinds;
    random = context.random();
  }

  /** Makes the network unreliable, in half of the runs. Nodes fail only after {@link #allow}. */
  void begin() {
    if (random.chance(0.5)) {
      context.networkBecomesUnreliable();
      fleet.ring().lose(share(FaultKind.LOSS));
      fleet.ring().duplicate(share(FaultKind.DUPLICATION));
      fleet.ring().reorder(share(FaultKind.REORDERING));
    }
    repeat();
  }

  private double share(FaultKind kind) {
    return has(kind) ? random.upTo(MAX_SHARE_OF_MESSAGES) : 0;
  }

  boolean has(FaultKind kind) {
    return kinds.contains(kind);
  }

  /** Sets whether further nodes may fail. */
  void allow(boolean mayFail) {
    isAllowed = mayFail;
  }

  boolean isActive() {
    return isActive;
  }

  private void repeat() {
    List<FaultKind> possible =
        Stream.of(
                FaultKind.CRASH,
                FaultKind.PARTITION,
                FaultKind.PAUSE,
                FaultKind.SLOW_DISK,
                FaultKind.DRIFT)
            .filter(this::has)
            .toList();
    List<SimulatedMachine> running = fleet.all().stream().filter(SimulatedMachine::isUp).toList();
    if (!possible.isEmpty() && !running.isEmpty()) {
      inject(random.pick(possible), random.pick(running));
    }
    context.after(random.about(MEAN_INTERVAL), this::repeat);
  }

  /** Injects a fault, unless it is not allowed now or another is active. */
  void inject(FaultKind kind, SimulatedMachine victim) {
    // Without a data directory, a crash destroys the member's data.
    boolean destroys = kind == FaultKind.CRASH && !victim.isClient() && !fleet.hasDisks();
    if (!isAllowed || isActive || destroys || !has(kind) || !victim.isUp()) {
      return;
    }
    if (kind == FaultKind.DRIFT) {
      fleet.ring().drift(victim.number(), random.upTo(2 * MAX_DRIFT) - MAX_DRIFT);
      return;
    }
    Duration lasts = random.between(SHORTEST, LONGEST);
    context.log("fault: %s of %s for %d ms".formatted(kind.word(), victim, lasts.toMillis()));
    context.count(FAULTS);
    context.faultBegins(lasts);
    isActive = true;
    switch (kind) {
      case CRASH -> victim.killFor(lasts);
      case PAUSE -> victim.pause(lasts);
      case SLOW_DISK -> fleet.ring().slowDisk(victim.number(), SLOW_COMMIT);
      case PARTITION -> fleet.cutOff(victim, lasts);
      default -> throw new IllegalArgumentException(kind + " is no fault of one node");
    }
    context.after(lasts, () -> end(victim));
  }

  private void end(SimulatedMachine victim) {
    fleet.ring().heal();
    fleet.ring().slowDisk(victim.number(), SimulatedDisk.QUICK);
    isActive = false;
  }
}
