package io.kringle.sim.stack;

import io.kringle.replication.SpaceLevel;
import io.kringle.replication.WritePressure;
import io.kringle.sim.FaultKind;
import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.faults.Fault;
import io.kringle.storage.memory.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/** Injects disk faults into a simulation: slow disks, write stalls, full disks and flipped bits. */
record DiskFaults(RunContext context, SimulatedCluster<StackNode> ring) {
  private static final Duration FASTEST = Duration.ofMillis(5);
  private static final Duration SLOWEST = Duration.ofSeconds(1);
  private static final Duration MIN_DURATION = Duration.ofMillis(200);
  private static final Duration MAX_DURATION = Duration.ofSeconds(30);
  private static final int MAX_VICTIMS = 4;

  List<Fault> kinds() {
    return List.of(
        new Fault(FaultKind.SLOW_DISK, () -> slow(1)),
        new Fault(FaultKind.SLOW_DISK, () -> slow(several())),
        new Fault(FaultKind.SLOW_DISK, () -> stall(context.random().between(1, MAX_VICTIMS))),
        new Fault(FaultKind.FULL_DISK, () -> fill(1)),
        new Fault(FaultKind.FULL_DISK, () -> fill(several())),
        new Fault(FaultKind.FULL_DISK, () -> refuse(1)),
        new Fault(FaultKind.FULL_DISK, () -> refuse(several())),
        new Fault(FaultKind.BIT_ROT, this::rot));
  }

  private int several() {
    return context.random().between(2, MAX_VICTIMS);
  }

  private List<SimulatedProcess<StackNode>> some(int count) {
    return context.random().some(ring.members(), count);
  }

  private Duration duration() {
    return context.random().between(MIN_DURATION, MAX_DURATION);
  }

  private void slow(int count) {
    for (SimulatedProcess<StackNode> victim : some(count)) {
      Duration time = context.random().between(FASTEST, SLOWEST);
      Duration duration = duration();
      log(victim, "takes " + time.toMillis() + " ms", duration);
      victim.disk().delay(time);
      context.after(duration, () -> victim.disk().delay(SimulatedDisk.QUICK));
    }
  }

  /** Makes disks report that their flushes or compactions are behind. */
  private void stall(int count) {
    for (SimulatedProcess<StackNode> victim : some(count)) {
      WritePressure level =
          context.random().chance(0.5) ? WritePressure.HIGH : WritePressure.STALLED;
      Duration duration = duration();
      log(victim, "reports the write pressure " + level, duration);
      victim.disk().pressure(level);
      context.after(duration, () -> victim.disk().pressure(WritePressure.NONE));
    }
  }

  /** Makes disks report low or no free space. */
  private void fill(int count) {
    for (SimulatedProcess<StackNode> victim : some(count)) {
      SpaceLevel level = context.random().chance(0.5) ? SpaceLevel.LOW : SpaceLevel.FULL;
      Duration duration = duration();
      log(victim, "is " + level.name().toLowerCase(Locale.ROOT), duration);
      victim.disk().spaceLevel(level);
      context.after(duration, () -> victim.disk().spaceLevel(SpaceLevel.OK));
    }
  }

  /** Makes all writes fail. */
  private void refuse(int count) {
    for (SimulatedProcess<StackNode> victim : some(count)) {
      Duration duration = duration();
      log(victim, "fails all writes", duration);
      victim.disk().full(true);
      context.after(duration, () -> relieve(victim));
    }
  }

  /** Frees space as an operator would, and restarts the process if its replicas have stopped. */
  private void relieve(SimulatedProcess<StackNode> victim) {
    victim.disk().full(false);
    if (victim.isUp() && victim.disk().isFaulty()) {
      context.log(victim + " has free space again, and is restarted");
      victim.kill();
      victim.startIfDown();
    }
  }

  /**
   * Skips the fault while nodes leave, because the victim may soon be the last replica of an arc.
   */
  private void rot() {
    boolean isLeft = ring.members().stream().anyMatch(SimulatedProcess::isLeaving);
    for (SimulatedProcess<StackNode> victim : some(1)) {
      if (!isLeft && ring.mayLoseDisk(victim)) {
        victim
            .disk()
            .rot(new SplittableRandom(context.random().word()))
            .ifPresent(
                place ->
                    context.log(
                        victim
                            + " has a bit flipped on its disk, in the record '"
                            + place.key()
                            + "'"));
      }
    }
  }

  private void log(SimulatedProcess<StackNode> victim, String what, Duration duration) {
    context.log("%s has a disk that %s, for %d ms".formatted(victim, what, duration.toMillis()));
  }

  /** Makes all disks fast and empty again. The nodes must repair flipped bits themselves. */
  void restore() {
    for (SimulatedProcess<StackNode> process : ring.members()) {
      process.disk().delay(SimulatedDisk.QUICK);
      process.disk().pressure(WritePressure.NONE);
      process.disk().spaceLevel(SpaceLevel.OK);
      relieve(process);
    }
  }
}
