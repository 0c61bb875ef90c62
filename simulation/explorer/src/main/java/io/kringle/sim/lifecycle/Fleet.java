package io.kringle.sim.lifecycle;

import io.kringle.Kringle;
import io.kringle.testing.SimulatedRing;
import io.kringle.testing.SimulatedRingBuilder;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;

/** The machines of a run, their disks, and the supervisor that restarts their processes. */
final class Fleet {
  private static final Duration SUPERVISION_INTERVAL = Duration.ofSeconds(1);

  private final LifecycleContext context;
  private final boolean hasDisks;
  private final Consumer<Application> install;
  private final List<SimulatedMachine> machines = new ArrayList<>();
  private final SimulatedRing<Kringle> ring;

  /** The files of retired members, which the next new members get. */
  private final Queue<Volume> inherited = new ArrayDeque<>();

  /** The machine whose process is being created. */
  private SimulatedMachine starting = new SimulatedMachine(0, false);

  /** Starts the first member, which founds the ring. {@code install} equips each new process. */
  Fleet(
      LifecycleContext context,
      boolean hasDisks,
      boolean hasSeedName,
      Map<String, Object> settings,
      Consumer<Application> install) {
    this.context = context;
    this.hasDisks = hasDisks;
    this.install = install;
    machines.add(starting);
    SimulatedRingBuilder<Kringle> builder =
        SimulatedRing.builder().nodes(1).inlineHandlers().beforeJoin(this::created);
    settings.forEach(builder::set);
    if (hasSeedName) {
      builder.withSeedName();
    }
    ring =
        (hasDisks ? builder : builder.withoutDataDirectories())
            .startIn(context.simulation(), context.filter());
    context.every(SUPERVISION_INTERVAL, this::supervise);
  }

  private void created(Kringle node) {
    SimulatedMachine machine = starting;
    Application process = new Application(machine, node, this::ring);
    machine.process = Optional.of(process);
    install.accept(process);
  }

  private void supervise() {
    for (SimulatedMachine machine : machines) {
      if (machine.isUp()) {
        machine.restartNanos = context.now() + 2 * SUPERVISION_INTERVAL.toNanos();
      } else if (machine.isEnabled && context.now() >= machine.restartNanos) {
        context.log("the supervisor restarts " + machine);
        start(machine);
      }
    }
  }

  SimulatedRing<Kringle> ring() {
    return ring;
  }

  boolean hasDisks() {
    return hasDisks;
  }

  /** Returns the machines that are not retired, oldest first. */
  List<SimulatedMachine> all() {
    return List.copyOf(machines);
  }

  List<SimulatedMachine> members() {
    return machines.stream().filter(machine -> !machine.isClient).toList();
  }

  /** Returns the processes whose nodes have joined a ring. */
  List<Application> joined() {
    return machines.stream()
        .filter(this::hasJoined)
        .flatMap(machine -> machine.running().stream())
        .toList();
  }

  boolean hasJoined(SimulatedMachine machine) {
    var joined = ring.joined(machine.number).toCompletableFuture();
    return machine.isUp() && joined.isDone() && !joined.isCompletedExceptionally();
  }

  /** Starts a node on a new machine. It founds a ring if no member runs. */
  SimulatedMachine add(boolean isClient) {
    starting = new SimulatedMachine(ring.size(), isClient);
    if (!isClient && !inherited.isEmpty()) {
      starting.volume = inherited.remove();
    }
    machines.add(starting);
    // Every second client can dial only a load balancer.
    boolean hasOneAddress = (machines.size() - members().size()) % 2 == 0;
    var unused =
        !isClient ? ring.add() : hasOneAddress ? ring.addClientWithOneAddress() : ring.addClient();
    return starting;
  }

  void start(SimulatedMachine machine) {
    machine.process.ifPresent(Application::end);
    if (!hasDisks) {
      eraseFiles(machine);
    }
    machine.isEnabled = true;
    starting = machine;
    ring.restart(machine.number);
  }

  /** Keeps the supervisor from restarting a process. */
  void disable(SimulatedMachine machine) {
    machine.isEnabled = false;
  }

  /** Kills a process, which the supervisor restarts after a time. */
  void crash(SimulatedMachine machine, Duration downtime) {
    ring.crash(machine.number);
    machine.restartNanos = context.now() + downtime.toNanos();
  }

  /** Kills a process for good, if it runs; {@code isSilent} as a power cut does. */
  void kill(SimulatedMachine machine, boolean isSilent) {
    disable(machine);
    if (machine.isUp() && isSilent) {
      ring.vanish(machine.number);
    } else if (machine.isUp()) {
      ring.crash(machine.number);
    }
  }

  /** Empties the disk of a machine that is down. */
  void erase(SimulatedMachine machine, boolean keepsId) {
    eraseFiles(machine);
    if (keepsId) {
      ring.loseDisk(machine.number);
    } else {
      ring.loseDiskAndId(machine.number);
    }
  }

  private static void eraseFiles(SimulatedMachine machine) {
    machine.volume.erase();
    machine.volume = new Volume();
  }

  /** Throws away a machine that is down, with its disk. */
  void retire(SimulatedMachine machine) {
    machine.volume.erase();
    machines.remove(machine);
    count(machine, false);
  }

  /** Saves the files of a member that is down, but not its records or its id, for a new member. */
  void saveFiles(SimulatedMachine machine) {
    inherited.add(machine.volume);
    machine.volume = new Volume();
  }

  /** Sets whether the ring must count a machine as a member. */
  void count(SimulatedMachine machine, boolean isCounted) {
    machine.isCounted = isCounted;
    context.resized((int) members().stream().filter(member -> member.isCounted).count());
  }
}
