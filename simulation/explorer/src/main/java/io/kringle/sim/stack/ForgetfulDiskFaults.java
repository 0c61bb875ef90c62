package io.kringle.sim.stack;

import io.kringle.sim.DirectoryCopy;
import io.kringle.sim.ExploreProcess;
import io.kringle.sim.ExploreRing;
import io.kringle.sim.ExploreStage;
import io.kringle.sim.faults.Fault;
import io.kringle.sim.faults.FaultKind;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Disks on which something is missing that was there: an earlier copy is put back, the last batches
 * are lost as in a power cut without {@code fsync}, or the log cannot be read from some place on.
 * What {@link ExploredStack} promises to the store holds all the while.
 */
final class ForgetfulDiskFaults {
  private static final Duration YOUNGEST_COPY = Duration.ofSeconds(1);
  private static final Duration OLDEST_COPY = Duration.ofSeconds(20);
  private static final Duration BETWEEN_TRIES = Duration.ofSeconds(1);
  private static final Duration SOONEST_START = Duration.ofMillis(10);
  private static final Duration LATEST_START = Duration.ofSeconds(20);
  private static final Duration MIN_LAG = Duration.ofMillis(500);
  private static final Duration MAX_LAG = Duration.ofSeconds(5);
  private static final int MAX_BATCHES = 32;

  private final ExploreStage stage;
  private final ExploreRing<StackNode> ring;
  private final ExploredStack stack;
  private boolean over;

  ForgetfulDiskFaults(ExploreStage stage, ExploreRing<StackNode> ring, ExploredStack stack) {
    this.stage = stage;
    this.ring = ring;
    this.stack = stack;
  }

  /** What may happen; what is listed twice is as likely as that. */
  List<Fault> kinds() {
    return List.of(
        new Fault(FaultKind.DISK_ROLLBACK, this::copy),
        new Fault(FaultKind.DISK_ROLLBACK, this::copy),
        new Fault(FaultKind.DISK_ROLLBACK, this::loseTail),
        new Fault(FaultKind.DISK_ROLLBACK, this::copyBesideALaggard),
        new Fault(FaultKind.DISK_ROLLBACK, this::copyBesideALaggard),
        new Fault(FaultKind.LOG_ROT, this::rotLog));
  }

  /** Nothing that was begun goes on. */
  void end() {
    over = true;
  }

  private List<ExploreProcess<StackNode>> one() {
    return stage.random().some(ring.active(), 1);
  }

  private void copy() {
    for (ExploreProcess<StackNode> victim : one()) {
      DirectoryCopy copy = copyWithout(0, victim);
      Duration age = stage.random().between(YOUNGEST_COPY, OLDEST_COPY);
      stage.simulation().at(age, () -> putBackWhenSafe(victim, copy));
    }
  }

  private void putBackWhenSafe(ExploreProcess<StackNode> victim, DirectoryCopy copy) {
    if (!putBack(victim, copy) && !over && copy.self().equals(victim.self())) {
      stage.simulation().at(BETWEEN_TRIES, () -> putBackWhenSafe(victim, copy));
    }
  }

  /**
   * The worst moment for an old copy: of its fellow members one was down while something was
   * acknowledged, and the others go down when that one comes back.
   */
  private void copyBesideALaggard() {
    for (ExploreProcess<StackNode> victim : one()) {
      DirectoryCopy copy = copyWithout(0, victim);
      List<ExploreProcess<StackNode>> fellows = fellows(victim);
      if (!fellows.isEmpty()) {
        Duration age = stage.random().between(YOUNGEST_COPY, OLDEST_COPY);
        stage.simulation().at(age, () -> leaveBehind(fellows, victim, copy));
      }
    }
  }

  /** The other members of an arc that has records. */
  private List<ExploreProcess<StackNode>> fellows(ExploreProcess<StackNode> victim) {
    return victim.node().orElseThrow().arcs().stream()
        .filter(arc -> arc.records() > 0)
        .findFirst()
        .map(
            arc ->
                stage.random().some(ring.up(), Integer.MAX_VALUE).stream()
                    .filter(up -> !up.equals(victim) && arc.members().contains(up.self()))
                    .toList())
        .orElse(List.of());
  }

  private void leaveBehind(
      List<ExploreProcess<StackNode>> fellows,
      ExploreProcess<StackNode> victim,
      DirectoryCopy copy) {
    if (over) {
      return;
    }
    ExploreProcess<StackNode> laggard = fellows.get(0);
    stage.story().tell(laggard + " is killed, and is to lag behind");
    laggard.kill();
    Duration lag = stage.random().between(MIN_LAG, MAX_LAG);
    stage
        .simulation()
        .at(
            lag,
            () -> {
              if (putBack(victim, copy)) {
                for (ExploreProcess<StackNode> other : fellows.subList(1, fellows.size())) {
                  stage.story().tell(other + " is killed with it");
                  other.kill();
                  startSoon(other);
                }
              }
              laggard.startIfDown();
            });
  }

  private void loseTail() {
    for (ExploreProcess<StackNode> victim : one()) {
      putBack(victim, copyWithout(stage.random().between(1, MAX_BATCHES), victim));
    }
  }

  private static DirectoryCopy copyWithout(int batches, ExploreProcess<StackNode> process) {
    return process.copyWithout(batches, process.node().orElseThrow().arcs());
  }

  /** Whether it was safe, and is done. */
  private boolean putBack(ExploreProcess<StackNode> victim, DirectoryCopy copy) {
    if (over || !mayForget(victim) || !stack.mayPutBack(victim, copy, ring.processes())) {
      return false;
    }
    stage
        .story()
        .tell(
            "%s is stopped, and its disk put back to change %d"
                .formatted(victim, copy.records().sequence()));
    victim.kill();
    victim.putBack(copy);
    startSoon(victim);
    return true;
  }

  /** Not while others leave: the victim may be all that an arc will have when they have gone. */
  private boolean mayForget(ExploreProcess<StackNode> victim) {
    boolean isLeft = ring.processes().stream().anyMatch(ExploreProcess::isLeaving);
    return !isLeft && ring.mayLoseDisk(victim);
  }

  private void rotLog() {
    for (ExploreProcess<StackNode> victim : one()) {
      boolean isRotten =
          mayForget(victim) && victim.disk().rotLog(new SplittableRandom(stage.random().word()));
      if (isRotten) {
        stage.story().tell(victim + " has a flipped bit in its log, and is killed");
        victim.kill();
        startSoon(victim);
      }
    }
  }

  private void startSoon(ExploreProcess<StackNode> victim) {
    Duration pause = stage.random().between(SOONEST_START, LATEST_START);
    stage.simulation().at(pause, victim::startIfDown);
  }
}
