package io.kringle.sim.faults;

import io.kringle.sim.FaultKind;
import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.fleet.PermittedLosses;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import io.kringle.testing.DirectoryBackup;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Makes simulated disks lose committed data. An earlier copy is restored, the last batches are lost
 * as without {@code fsync}, or the log is unreadable from some position on. The {@link DiskLimits}
 * hold unless the driver consults the {@link PermittedLosses}. Pending steps are dropped when the
 * faults end.
 */
record DiskRollbackFaults(RingContext context, Fleet ring) {
  private static final Duration YOUNGEST_COPY = Duration.ofSeconds(1);
  private static final Duration OLDEST_COPY = Duration.ofSeconds(20);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MIN_START_DELAY = Duration.ofMillis(10);
  private static final Duration MAX_START_DELAY = Duration.ofSeconds(20);
  private static final Duration MIN_LAG = Duration.ofMillis(500);
  private static final Duration MAX_LAG = Duration.ofSeconds(5);
  private static final int MAX_BATCHES = 32;

  /** Returns the faults. Repeated entries are more likely. */
  List<Fault> kinds() {
    return List.of(
        new Fault(FaultKind.DISK_ROLLBACK, this::copy),
        new Fault(FaultKind.DISK_ROLLBACK, this::copy),
        new Fault(FaultKind.DISK_ROLLBACK, this::loseTail),
        new Fault(FaultKind.DISK_ROLLBACK, this::copyBesideALaggard),
        new Fault(FaultKind.DISK_ROLLBACK, this::copyBesideALaggard),
        new Fault(FaultKind.DISK_ROLLBACK, this::loseTails),
        new Fault(FaultKind.LOG_ROT, () -> rotLogs(1)),
        new Fault(FaultKind.LOG_ROT, () -> rotLogs(2)));
  }

  private List<SimulatedMachine> one() {
    return context.faultRandom().some(ring.active(), 1);
  }

  private void copy() {
    for (SimulatedMachine victim : one()) {
      DirectoryBackup copy = victim.copyWithout(0);
      Duration age = context.faultRandom().between(YOUNGEST_COPY, OLDEST_COPY);
      context.after(age, () -> putBackWhenSafe(victim, copy));
    }
  }

  private void putBackWhenSafe(SimulatedMachine victim, DirectoryBackup copy) {
    if (!putBack(victim, copy)
        && !context.haveFaultsEnded()
        && copy.owner().equals(victim.self())) {
      context.after(RETRY_INTERVAL, () -> putBackWhenSafe(victim, copy));
    }
  }

  /**
   * Restores an old copy at the worst moment: one other member missed an acknowledged write, and
   * the remaining members crash when that member returns.
   */
  private void copyBesideALaggard() {
    for (SimulatedMachine victim : one()) {
      DirectoryBackup copy = victim.copyWithout(0);
      List<SimulatedMachine> fellows = fellows(victim);
      if (!fellows.isEmpty()) {
        Duration age = context.faultRandom().between(YOUNGEST_COPY, OLDEST_COPY);
        context.after(age, () -> leaveBehind(fellows, victim, copy));
      }
    }
  }

  /** Returns the other members of an arc that has records. */
  private List<SimulatedMachine> fellows(SimulatedMachine victim) {
    return victim.arcs().stream()
        .filter(arc -> arc.records() > 0)
        .findFirst()
        .map(arc ->
            context.faultRandom().some(ring.up(), Integer.MAX_VALUE).stream()
                .filter(up -> !up.equals(victim) && arc.members().contains(up.self()))
                .toList())
        .orElse(List.of());
  }

  private void leaveBehind(
      List<SimulatedMachine> fellows, SimulatedMachine victim, DirectoryBackup copy) {
    if (context.haveFaultsEnded()) {
      return;
    }
    SimulatedMachine laggard = fellows.get(0);
    context.log(laggard + " is killed so that its replica falls behind the others");
    laggard.kill();
    Duration lag = context.faultRandom().between(MIN_LAG, MAX_LAG);
    context.after(
        lag,
        () -> {
          if (putBack(victim, copy)) {
            for (SimulatedMachine other : fellows.subList(1, fellows.size())) {
              context.log(other + " is killed too, as another replica of the same key range");
              other.kill();
              startSoon(other);
            }
          }
          laggard.startIfDown();
        });
  }

  private void loseTail() {
    for (SimulatedMachine victim : one()) {
      putBack(victim, victim.copyWithout(context.faultRandom().between(1, MAX_BATCHES)));
    }
  }

  /** Makes several disks lose writes at once, as if they had lied about their syncs. */
  private void loseTails() {
    for (SimulatedMachine victim : context.faultRandom().some(ring.active(), 2)) {
      putBack(victim, victim.copyWithout(context.faultRandom().between(1, MAX_BATCHES)));
    }
  }

  /** Restores the copy if the checks of the run allow for that, and returns whether it did. */
  private boolean putBack(SimulatedMachine victim, DirectoryBackup copy) {
    if (context.haveFaultsEnded() || !copy.owner().equals(victim.self())) {
      return false;
    }
    if (!ring.mayForget(victim) || !ring.limits().mayPutBack(victim, copy, ring.members())) {
      if (!context.losses().isConsulted()) {
        return false;
      }
      // Until the nodes meet, each side of the loss may serve on its own.
      context.losses().permitSilently(copy.sinceNanos(), context.faultEndNanos());
    }
    context.log(
        "%s is stopped, and its disk is replaced by an older copy that ends at write number %d"
            .formatted(victim, copy.sequence()));
    victim.kill();
    copy.putBack();
    startSoon(victim);
    return true;
  }

  private void rotLogs(int count) {
    for (SimulatedMachine victim : context.faultRandom().some(ring.active(), count)) {
      boolean isHarmless = ring.mayForget(victim);
      SplittableRandom random = new SplittableRandom(context.faultRandom().word());
      if ((isHarmless || context.losses().isConsulted()) && victim.disk().rotLog(random)) {
        if (!isHarmless) {
          context.losses().permit(0, context.now());
        }
        context.log(victim + " has a bit flipped in its write-ahead log, and is killed");
        victim.kill();
        startSoon(victim);
      }
    }
  }

  private void startSoon(SimulatedMachine victim) {
    Duration pause = context.faultRandom().between(MIN_START_DELAY, MAX_START_DELAY);
    context.after(pause, victim::startIfDown);
  }
}
