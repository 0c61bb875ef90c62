package io.kringle.sim.stack;

import io.kringle.replication.SpaceLevel;
import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.faults.Fault;
import io.kringle.sim.faults.FaultKind;
import io.kringle.storage.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/** What may happen to the disks of an explored ring, apart from their loss. */
final class DiskFaults {
  private static final Duration FASTEST = Duration.ofMillis(5);
  private static final Duration SLOWEST = Duration.ofSeconds(1);
  private static final Duration MIN_DURATION = Duration.ofMillis(200);
  private static final Duration MAX_DURATION = Duration.ofSeconds(30);
  private static final int MAX_VICTIMS = 4;

  private final RunContext context;
  private final SimulatedCluster<StackNode> ring;

  DiskFaults(RunContext context, SimulatedCluster<StackNode> ring) {
    this.context = context;
    this.ring = ring;
  }

  List<Fault> kinds() {
    return List.of(
        new Fault(FaultKind.SLOW_DISK, () -> slow(1)),
        new Fault(FaultKind.SLOW_DISK, () -> slow(several())),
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
    return context.random().some(ring.processes(), count);
  }

  private Duration duration() {
    return context.random().between(MIN_DURATION, MAX_DURATION);
  }

  private void slow(int count) {
    for (SimulatedProcess<StackNode> victim : some(count)) {
      Duration time = context.random().between(FASTEST, SLOWEST);
      Duration duration = duration();
      tell(victim, "takes " + time.toMillis() + " ms", duration);
      victim.disk().delay(time);
      context.simulation().at(duration, () -> victim.disk().delay(SimulatedDisk.QUICK));
    }
  }

  /** There is little room or none, and the node can see it. */
  private void fill(int count) {
    for (SimulatedProcess<StackNode> victim : some(count)) {
      SpaceLevel room = context.random().chance(0.5) ? SpaceLevel.LOW : SpaceLevel.FULL;
      Duration duration = duration();
      tell(victim, "has " + room.name().toLowerCase(Locale.ROOT) + " room", duration);
      victim.disk().room(room);
      context.simulation().at(duration, () -> victim.disk().room(SpaceLevel.OK));
    }
  }

  /** Whatever is written fails. */
  private void refuse(int count) {
    for (SimulatedProcess<StackNode> victim : some(count)) {
      Duration duration = duration();
      tell(victim, "takes nothing", duration);
      victim.disk().full(true);
      context.simulation().at(duration, () -> relieve(victim));
    }
  }

  /**
   * The operator makes room on the disk, and starts the process anew if its replicas have stopped
   * for want of it.
   */
  private void relieve(SimulatedProcess<StackNode> victim) {
    victim.disk().full(false);
    if (victim.isUp() && victim.disk().isFaulty()) {
      context.log().add(victim + " has room again, and is killed to be started anew");
      victim.kill();
      victim.startIfDown();
    }
  }

  /** Not while others leave: the victim may be all that an arc will have when they have gone. */
  private void rot() {
    boolean isLeft = ring.processes().stream().anyMatch(SimulatedProcess::isLeaving);
    for (SimulatedProcess<StackNode> victim : some(1)) {
      if (!isLeft && ring.mayLoseDisk(victim)) {
        victim
            .disk()
            .rot(new SplittableRandom(context.random().word()))
            .ifPresent(
                place -> context.log().add(victim + " has a flipped bit in '" + place.key() + "'"));
      }
    }
  }

  private void tell(SimulatedProcess<StackNode> victim, String what, Duration duration) {
    context
        .log()
        .add("%s has a disk that %s, for %d ms".formatted(victim, what, duration.toMillis()));
  }

  /** Every disk is quick again and has room; what has rotted is left to the nodes. */
  void restore() {
    for (SimulatedProcess<StackNode> process : ring.processes()) {
      process.disk().delay(SimulatedDisk.QUICK);
      process.disk().room(SpaceLevel.OK);
      relieve(process);
    }
  }
}
