package io.kringle.sim.stack;

import io.kringle.sim.DirectoryCopy;
import io.kringle.sim.FaultKind;
import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.faults.Fault;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Makes simulated disks lose committed data. An earlier copy is restored, the last batches are lost
 * as without {@code fsync}, or the log is unreadable from some position on. The limits of {@link
 * StackNodeFactory} always hold, and pending steps are dropped when the faults end.
 */
record DiskRollbackFaults(
    RunContext context, SimulatedCluster<StackNode> ring, StackNodeFactory stack) {
  private static final Duration YOUNGEST_COPY = Duration.ofSeconds(1);
  private static final Duration OLDEST_COPY = Duration.ofSeconds(20);
  private static final Duration TRIE_INTERVAL = Duration.ofSeconds(1);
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
        new Fault(FaultKind.LOG_ROT, this::rotLog));
  }

  private List<SimulatedProcess<StackNode>> one() {
    return context.random().some(ring.active(), 1);
  }

  private void copy() {
    for (SimulatedProcess<StackNode> victim : one()) {
      DirectoryCopy copy = copyWithout(0, victim);
      Duration age = context.random().between(YOUNGEST_COPY, OLDEST_COPY);
      context.after(age, () -> putBackWhenSafe(victim, copy));
    }
  }

  private void putBackWhenSafe(SimulatedProcess<StackNode> victim, DirectoryCopy copy) {
    if (!putBack(victim, copy) && !ring.haveFaultsEnded() && copy.self().equals(victim.self())) {
      context.after(TRIE_INTERVAL, () -> putBackWhenSafe(victim, copy));
    }
  }

  /**
   * Restores an old copy at the worst moment: one other member missed an acknowledged write, and
   * the remaining members crash when that member returns.
   */
  private void copyBesideALaggard() {
    for (SimulatedProcess<StackNode> victim : one()) {
      DirectoryCopy copy = copyWithout(0, victim);
      List<SimulatedProcess<StackNode>> fellows = fellows(victim);
      if (!fellows.isEmpty()) {
        Duration age = context.random().between(YOUNGEST_COPY, OLDEST_COPY);
        context.after(age, () -> leaveBehind(fellows, victim, copy));
      }
    }
  }

  /** Returns the other members of an arc that has records. */
  private List<SimulatedProcess<StackNode>> fellows(SimulatedProcess<StackNode> victim) {
    return victim.runningNode().arcs().stream()
        .filter(arc -> arc.records() > 0)
        .findFirst()
        .map(
            arc ->
                context.random().some(ring.up(), Integer.MAX_VALUE).stream()
                    .filter(up -> !up.equals(victim) && arc.members().contains(up.self()))
                    .toList())
        .orElse(List.of());
  }

  private void leaveBehind(
      List<SimulatedProcess<StackNode>> fellows,
      SimulatedProcess<StackNode> victim,
      DirectoryCopy copy) {
    if (ring.haveFaultsEnded()) {
      return;
    }
    SimulatedProcess<StackNode> laggard = fellows.get(0);
    context.log(laggard + " is killed so that its replica falls behind the others");
    laggard.kill();
    Duration lag = context.random().between(MIN_LAG, MAX_LAG);
    context.after(
        lag,
        () -> {
          if (putBack(victim, copy)) {
            for (SimulatedProcess<StackNode> other : fellows.subList(1, fellows.size())) {
              context.log(other + " is killed too, as another replica of the same key range");
              other.kill();
              startSoon(other);
            }
          }
          laggard.startIfDown();
        });
  }

  private void loseTail() {
    for (SimulatedProcess<StackNode> victim : one()) {
      putBack(victim, copyWithout(context.random().between(1, MAX_BATCHES), victim));
    }
  }

  private static DirectoryCopy copyWithout(int batches, SimulatedProcess<StackNode> process) {
    return process.copyWithout(batches, process.runningNode().arcs());
  }

  /** Restores the copy if that is safe, and returns whether it did. */
  private boolean putBack(SimulatedProcess<StackNode> victim, DirectoryCopy copy) {
    if (ring.haveFaultsEnded()
        || !mayForget(victim)
        || !stack.mayPutBack(victim, copy, ring.members())) {
      return false;
    }
    context.log(
        "%s is stopped, and its disk is replaced by an older copy that ends at write number %d"
            .formatted(victim, copy.records().sequence()));
    victim.kill();
    victim.putBack(copy);
    startSoon(victim);
    return true;
  }

  /** Returns false while nodes leave, because the victim may soon be the last replica of an arc. */
  private boolean mayForget(SimulatedProcess<StackNode> victim) {
    boolean isLeft = ring.members().stream().anyMatch(SimulatedProcess::isLeaving);
    return !isLeft && ring.mayLoseDisk(victim);
  }

  private void rotLog() {
    for (SimulatedProcess<StackNode> victim : one()) {
      boolean isRotten =
          mayForget(victim) && victim.disk().rotLog(new SplittableRandom(context.random().word()));
      if (isRotten) {
        context.log(victim + " has a bit flipped in its write-ahead log, and is killed");
        victim.kill();
        startSoon(victim);
      }
    }
  }

  private void startSoon(SimulatedProcess<StackNode> victim) {
    Duration pause = context.random().between(MIN_START_DELAY, MAX_START_DELAY);
    context.after(pause, victim::startIfDown);
  }
}
