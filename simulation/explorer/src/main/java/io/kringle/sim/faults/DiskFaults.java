package io.kringle.sim.faults;

import io.kringle.replication.SpaceLevel;
import io.kringle.replication.WritePressure;
import io.kringle.sim.FaultKind;
import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import io.kringle.storage.memory.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/** Injects disk faults into a simulation: slow disks, write stalls, full disks and flipped bits. */
record DiskFaults(RingContext context, Fleet ring) {
  private static final Duration FASTEST = Duration.ofMillis(5);
  private static final Duration SLOWEST = Duration.ofSeconds(1);
  private static final Duration MIN_DURATION = Duration.ofMillis(200);
  private static final Duration MAX_DURATION = Duration.ofSeconds(30);
  private static final int MAX_VICTIMS = 4;

  List<Fault> kinds() {
    return List.of(
        new Fault(FaultKind.SLOW_DISK, () -> slow(1)),
        new Fault(FaultKind.SLOW_DISK, () -> slow(several())),
        new Fault(FaultKind.SLOW_DISK, () -> stall(context.faultRandom().between(1, MAX_VICTIMS))),
        new Fault(FaultKind.FULL_DISK, () -> fill(1)),
        new Fault(FaultKind.FULL_DISK, () -> fill(several())),
        new Fault(FaultKind.FULL_DISK, () -> refuse(1)),
        new Fault(FaultKind.FULL_DISK, () -> refuse(several())),
        new Fault(FaultKind.BIT_ROT, () -> rot(context.losses().isConsulted() ? several() : 1)));
  }

  private int several() {
    return context.faultRandom().between(2, MAX_VICTIMS);
  }

  private List<SimulatedMachine> some(int count) {
    return context.faultRandom().some(ring.members(), count);
  }

  private Duration duration() {
    return context.faultRandom().between(MIN_DURATION, MAX_DURATION);
  }

  private void slow(int count) {
    for (SimulatedMachine victim : some(count)) {
      Duration time = context.faultRandom().between(FASTEST, SLOWEST);
      Duration duration = duration();
      log(victim, "takes " + time.toMillis() + " ms", duration);
      victim.disk().delay(time);
      context.after(duration, () -> victim.disk().delay(SimulatedDisk.QUICK));
    }
  }

  /** Makes disks report that their flushes or compactions are behind. */
  private void stall(int count) {
    for (SimulatedMachine victim : some(count)) {
      WritePressure level =
          context.faultRandom().chance(0.5) ? WritePressure.HIGH : WritePressure.STALLED;
      Duration duration = duration();
      log(victim, "reports the write pressure " + level, duration);
      victim.disk().pressure(level);
      context.after(duration, () -> victim.disk().pressure(WritePressure.NONE));
    }
  }

  /** Makes disks report low or no free space. */
  private void fill(int count) {
    for (SimulatedMachine victim : some(count)) {
      SpaceLevel level = context.faultRandom().chance(0.5) ? SpaceLevel.LOW : SpaceLevel.FULL;
      Duration duration = duration();
      log(victim, "is " + level.name().toLowerCase(Locale.ROOT), duration);
      victim.disk().spaceLevel(level);
      context.after(duration, () -> victim.disk().spaceLevel(SpaceLevel.OK));
    }
  }

  /** Makes all writes fail. The node restarts by itself when its disk has space again. */
  private void refuse(int count) {
    for (SimulatedMachine victim : some(count)) {
      Duration duration = duration();
      log(victim, "fails all writes", duration);
      victim.disk().full(true);
      context.after(duration, () -> victim.disk().full(false));
    }
  }

  private void rot(int count) {
    for (SimulatedMachine victim : some(count)) {
      boolean isHarmless = ring.mayForget(victim);
      if (isHarmless || context.losses().isConsulted()) {
        if (!isHarmless) {
          context.losses().permit(0, context.now());
        }
        context.repairs().diskIsDamaged();
        victim
            .disk()
            .rot(new SplittableRandom(context.faultRandom().word()))
            .ifPresent(place ->
                context.log(
                    victim
                        + " has a bit flipped on its disk, in the record '"
                        + place.key()
                        + "'"));
      }
    }
  }

  private void log(SimulatedMachine victim, String what, Duration duration) {
    context.log("%s has a disk that %s, for %d ms".formatted(victim, what, duration.toMillis()));
  }

  /** Makes all disks fast and empty again. The nodes must repair flipped bits themselves. */
  void restore() {
    for (SimulatedMachine process : ring.members()) {
      process.disk().delay(SimulatedDisk.QUICK);
      process.disk().pressure(WritePressure.NONE);
      process.disk().spaceLevel(SpaceLevel.OK);
      process.disk().full(false);
    }
  }
}
