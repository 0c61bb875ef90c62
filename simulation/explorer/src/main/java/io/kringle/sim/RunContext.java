package io.kringle.sim;

import io.kringle.ring.Codec;
import io.kringle.ring.Message;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The objects that all parts of one simulation run share.
 *
 * @param simulation the virtual time and network
 * @param random the source of the workload's and the faults' choices
 * @param filter intercepts what the nodes do
 * @param log the event log
 */
public record RunContext(
    Simulation simulation, SeededRandom random, WorldFilter filter, SimulationLog log) {
  private static final int FAST_NETWORK_INTERVAL = 10;
  private static final long FAST_LATENCY_NANOS = 200_000;

  /**
   * Creates the simulation for a seed. Every tenth seed gets data-centre latencies, at which a
   * majority commits before a message that is delayed by a few milliseconds is sent. The {@link
   * CheckLevel} decides whether messages are serialized.
   */
  public static Simulation newSimulation(long seed, Codec codec) {
    UnaryOperator<Message> wire =
        CheckLevel.isClose(seed)
            ? message -> codec.decode(codec.encode(message))
            : message -> message;
    return seed % FAST_NETWORK_INTERVAL == 0
        ? new Simulation(seed, (from, to) -> FAST_LATENCY_NANOS, wire)
        : new Simulation(seed, wire);
  }

  /** Schedules a task that belongs to no node. */
  public void after(Duration delay, Runnable task) {
    simulation.at(delay, task);
  }

  /** Adds a line to the event log. */
  public void log(String line) {
    log.add(line);
  }

  /**
   * Runs the phases of a workload, and returns their violation. An exception is a violation too.
   */
  public Optional<String> check(Supplier<Optional<String>> phases) {
    Optional<String> violation;
    try {
      violation = phases.get();
    } catch (RuntimeException thrown) {
      // Justification for the broad catch: any exception in a step of a node fails this seed only.
      StackTraceElement[] at = thrown.getStackTrace();
      violation = Optional.of("a node threw " + thrown + (at.length == 0 ? "" : ", at " + at[0]));
    }
    violation.ifPresent(log::add);
    return violation;
  }
}
