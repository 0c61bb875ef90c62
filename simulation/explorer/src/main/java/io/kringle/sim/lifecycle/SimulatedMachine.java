package io.kringle.sim.lifecycle;

import java.util.Optional;

/** A machine or pod that runs one node at a time. Only {@link Fleet} changes it. */
final class SimulatedMachine {
  /** The number of the node in the simulated ring. */
  final int number;

  final boolean isClient;

  Volume volume = new Volume();

  /** The latest process. */
  Optional<Application> process = Optional.empty();

  /** Whether the supervisor restarts the process when it has ended. */
  boolean isEnabled = true;

  /** The time before which the supervisor restarts no process. */
  long restartNanos;

  /** Whether the node belongs to the ring, dead or alive, and was not told to leave. */
  boolean isCounted;

  SimulatedMachine(int number, boolean isClient) {
    this.number = number;
    this.isClient = isClient;
  }

  Optional<Application> running() {
    return process.filter(Application::isRunning);
  }

  boolean isUp() {
    return running().isPresent();
  }

  @Override
  public String toString() {
    return (isClient ? "client" : "node") + number;
  }
}
