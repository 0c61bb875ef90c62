package io.kringle.sim.fleet;

import io.kringle.Kringle;
import java.time.Duration;

/** A simulated application process with an embedded node, from its start to its end. */
public final class Application {
  private final SimulatedMachine machine;
  private final Kringle kringle;
  private final Volume volume;
  private boolean hasEnded;

  /** Whether the drivers have started their work on this process. */
  boolean isStarted;

  Application(SimulatedMachine machine, Kringle kringle, Volume volume) {
    this.machine = machine;
    this.kringle = kringle;
    this.volume = volume;
  }

  public SimulatedMachine machine() {
    return machine;
  }

  public boolean isClient() {
    return machine.isClient();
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
    return !hasEnded && machine.isUp();
  }

  /** Returns whether the machine is retired. Its process may still be leaving the ring. */
  public boolean hasDeparted() {
    return machine.isRetired;
  }

  /** Runs a task on the node's clock: not while the process is paused, and not after its end. */
  public void after(Duration delay, Runnable task) {
    var _ = kringle.clock().after(delay, task);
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
