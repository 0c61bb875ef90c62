package io.kringle.sim.lifecycle;

import io.kringle.Kringle;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.ArcStorage;
import io.kringle.testing.RingInspector;
import io.kringle.testing.SimulatedRing;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** One process with an embedded member or client, from its start to its end. */
public final class Application {
  private final SimulatedMachine machine;
  private final Kringle kringle;
  private final Volume volume;

  /** The ring does not exist yet when its first process starts. */
  private final Supplier<SimulatedRing<Kringle>> ring;

  private boolean hasEnded;

  Application(SimulatedMachine machine, Kringle kringle, Supplier<SimulatedRing<Kringle>> ring) {
    this.machine = machine;
    this.kringle = kringle;
    this.ring = ring;
    volume = machine.volume;
  }

  public boolean isClient() {
    return machine.isClient;
  }

  public Kringle kringle() {
    return kringle;
  }

  /** Returns the place of the node's files, which is temporary without a data directory. */
  public Volume volume() {
    return volume;
  }

  /** Returns whether the process runs. The operations of an ended process never complete. */
  public boolean isRunning() {
    return !hasEnded && ring.get().isUp(machine.number);
  }

  /** Returns the storage of a running member, which must only be read. */
  public ArcStorage storage() {
    return RingInspector.storage(ring.get(), machine.number);
  }

  /** Returns the arcs that a running member stores. */
  public List<ArcStatus> arcs() {
    return RingInspector.arcs(ring.get(), machine.number);
  }

  /** Returns the id of a running node's ring, if it has one. */
  Optional<String> ringId() {
    return RingInspector.ringId(ring.get(), machine.number);
  }

  /** Called before the next process starts on the same machine. */
  void end() {
    hasEnded = true;
  }

  @Override
  public String toString() {
    return machine.toString();
  }
}
