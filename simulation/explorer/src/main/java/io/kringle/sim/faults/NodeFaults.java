package io.kringle.sim.faults;

import io.kringle.sim.Cluster;
import io.kringle.sim.FaultKind;
import io.kringle.sim.Machine;
import io.kringle.sim.RunContext;
import io.kringle.sim.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * Injects node faults into a simulation: crashes, joins, departures, pauses and clock drift.
 *
 * @param <M> the type of the machines
 */
final class NodeFaults<M extends Machine> {
  private static final Duration MIN_RETURN_DELAY = Duration.ofMillis(10);
  private static final Duration MAX_RETURN_DELAY = Duration.ofSeconds(90);
  private static final Duration MIN_PAUSE = Duration.ofMillis(100);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(20);
  private static final double MAX_DRIFT = 0.05;
  private static final int MAX_VICTIMS = 8;
  private static final int LARGEST_RACK = 12;

  private final RunContext context;
  private final Cluster<M> ring;
  private final SeededRandom random;
  private final Supplier<Duration> left;
  private final boolean disksAreLost;

  NodeFaults(RunContext context, Cluster<M> ring, Supplier<Duration> left, boolean disksAreLost) {
    this.context = context;
    this.ring = ring;
    this.random = context.faultRandom();
    this.left = left;
    this.disksAreLost = disksAreLost;
  }

  /** Returns the faults. Repeated entries are more likely. */
  List<Fault> kinds() {
    return List.of(
        new Fault(FaultKind.CRASH, () -> crash(some(1))),
        new Fault(FaultKind.CRASH, () -> crash(some(1))),
        new Fault(FaultKind.CRASH, () -> crash(some(1))),
        new Fault(FaultKind.CRASH, () -> crash(some(random.between(2, MAX_VICTIMS)))),
        new Fault(FaultKind.CRASH, () -> crash(some((ring.up().size() + 1) / 2))),
        new Fault(FaultKind.CRASH, () -> crash(rack())),
        new Fault(FaultKind.CRASH, this::crashSoonAfterEachOther),
        new Fault(FaultKind.JOIN, ring::grow),
        new Fault(FaultKind.JOIN, ring::grow),
        new Fault(FaultKind.JOIN, this::addSeveral),
        new Fault(FaultKind.LEAVE, () -> leave(some(1))),
        new Fault(FaultKind.LEAVE, () -> leave(rack())),
        new Fault(FaultKind.DRAIN, () -> drain(some(1))),
        new Fault(FaultKind.DRAIN, () -> drain(some(random.between(2, MAX_VICTIMS)))),
        new Fault(FaultKind.PAUSE, () -> pause(some(1))),
        new Fault(FaultKind.PAUSE, () -> pause(some(random.between(2, MAX_VICTIMS)))),
        new Fault(FaultKind.PAUSE, () -> pause(rack())),
        new Fault(FaultKind.DRIFT, () -> drift(some(1))),
        new Fault(FaultKind.DRIFT, () -> drift(ring.up())));
  }

  private List<M> some(int count) {
    return random.some(ring.up(), count);
  }

  /** Returns consecutive nodes of the ring, sometimes as many as a whole leaf set. */
  private List<M> rack() {
    List<M> circle = ring.upInOrder();
    List<M> rack = new ArrayList<>();
    if (!circle.isEmpty()) {
      int first = random.between(0, circle.size() - 1);
      int size = Math.min(random.between(2, LARGEST_RACK), circle.size());
      for (int i = 0; i < size; i++) {
        rack.add(circle.get((first + i) % circle.size()));
      }
    }
    return rack;
  }

  private void crash(List<M> victims) {
    boolean noticed = random.chance(0.5);
    victims.forEach(victim -> crash(victim, noticed));
  }

  private void crashSoonAfterEachOther() {
    Duration after = Duration.ZERO;
    for (M victim : some(random.between(2, MAX_VICTIMS))) {
      after = after.plus(random.between(Duration.ofMillis(10), Duration.ofSeconds(10)));
      if (after.compareTo(left.get()) < 0) {
        context.after(after, () -> crash(victim, random.chance(0.5)));
      }
    }
  }

  private void crash(M victim, boolean noticed) {
    context.log(victim + (noticed ? " is killed" : " vanishes"));
    if (noticed) {
      victim.kill();
    } else {
      victim.vanish();
    }
    if (disksAreLost && random.chance(0.3) && ring.mayLoseDisk(victim)) {
      boolean keepsId = random.chance(0.5);
      context.log(victim + " has lost its disk" + (keepsId ? "" : " and its id"));
      victim.loseDisk(keepsId);
    }
    mayReturn(victim);
  }

  private void mayReturn(M gone) {
    if (random.chance(0.8)) {
      Duration after = random.between(MIN_RETURN_DELAY, MAX_RETURN_DELAY);
      if (after.compareTo(left.get()) < 0) {
        context.after(after, gone::startIfDown);
      }
    }
  }

  private void drain(List<M> leavers) {
    for (M leaver : leavers) {
      if (leaver.isAwake() && leaver.isActive() && !ring.isFounder(leaver)) {
        context.log(leaver + " leaves permanently");
        leaver.drain();
        mayReturn(leaver);
      }
    }
  }

  private void addSeveral() {
    int count = random.between(2, MAX_VICTIMS);
    for (int i = 0; i < count; i++) {
      ring.grow();
    }
  }

  private void leave(List<M> leavers) {
    for (M leaver : leavers) {
      if (leaver.isAwake()) {
        context.log(leaver + " leaves");
        leaver.stop();
        mayReturn(leaver);
      }
    }
  }

  private void pause(List<M> sleepers) {
    for (M sleeper : sleepers) {
      Duration duration = atMostWhatIsLeft(random.between(MIN_PAUSE, MAX_PAUSE));
      context.log(sleeper + " pauses for " + duration.toMillis() + " ms");
      sleeper.pause(duration);
    }
  }

  private Duration atMostWhatIsLeft(Duration duration) {
    return duration.compareTo(left.get()) < 0 ? duration : left.get();
  }

  private void drift(List<M> some) {
    for (M one : some) {
      double rate = random.upTo(2 * MAX_DRIFT) - MAX_DRIFT;
      context.log(
          String.format(
              Locale.ROOT, "%s now has a clock whose speed is off by %.1f %%", one, 100 * rate));
      context.simulation().drift(one.self().id(), rate);
    }
  }
}
