package io.kringle.sim;

import io.kringle.ring.Codec;
import io.kringle.ring.Message;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The state that all parts of one simulation run share: time, choices, figures and the verdict. */
public class RunContext {
  private static final int FAST_NETWORK_INTERVAL = 10;
  private static final long FAST_LATENCY_NANOS = 200_000;
  private static final int MAX_LOG_LINES = 10_000;

  private final Simulation simulation;
  private final Codec codec;
  private final WorldFilter filter;
  private final SeededRandom random;
  private final Measurements measured = new Measurements();
  private final List<String> log = new ArrayList<>();
  private Optional<String> violation = Optional.empty();

  /** Creates the context of a run whose filter intercepts what the nodes do. */
  public RunContext(Simulation simulation, Codec codec, WorldFilter filter) {
    this.simulation = simulation;
    this.codec = codec;
    this.filter = filter;
    random = new SeededRandom(simulation.seed());
  }

  /**
   * Creates the simulation for a seed. Every tenth seed gets data-centre latencies, at which a
   * majority commits before a message that is delayed by a few milliseconds is sent. The {@link
   * CheckLevel} decides whether messages are serialized.
   */
  public static Simulation newSimulation(long seed, Codec codec) {
    UnaryOperator<Message> wire =
        CheckLevel.isClose(seed)
            ? message -> codec.decodeSent(codec.encode(message))
            : message -> message;
    return seed % FAST_NETWORK_INTERVAL == 0
        ? new Simulation(seed, (from, to) -> FAST_LATENCY_NANOS, wire)
        : new Simulation(seed, wire);
  }

  public Simulation simulation() {
    return simulation;
  }

  public Codec codec() {
    return codec;
  }

  public WorldFilter filter() {
    return filter;
  }

  /** Returns the source of the workload's choices. */
  public SeededRandom random() {
    return random;
  }

  /** Returns the source of the faults' choices. */
  public SeededRandom faultRandom() {
    return random;
  }

  public Measurements measured() {
    return measured;
  }

  /** Adds one to a {@linkplain Figure#total total}. */
  public void count(Figure figure) {
    measured.add(figure, 1);
  }

  /** Adds to a {@linkplain Figure#total total}. */
  public void count(Figure figure, long count) {
    measured.add(figure, count);
  }

  /** Returns the true time in nanoseconds. */
  public long now() {
    return simulation.now();
  }

  /** Schedules a task that belongs to no node. */
  public void after(Duration delay, Runnable task) {
    simulation.at(delay, task);
  }

  /** Runs a task now, and then at this interval until the run ends. */
  public void every(Duration interval, Runnable task) {
    task.run();
    after(interval, () -> every(interval, task));
  }

  /** Adds a line with the current time to the log of faults and other events, unless it is full. */
  public void log(String line) {
    if (log.size() < MAX_LOG_LINES) {
      log.add(String.format(Locale.ROOT, "%10.3f s  %s", now() / 1e9, line));
    }
  }

  public List<String> logLines() {
    return List.copyOf(log);
  }

  /** Fails the run, unless it has already failed. */
  public void fail(String reason) {
    if (violation.isEmpty()) {
      violation = Optional.of(reason);
      log(reason);
    }
  }

  /** Returns the reason for which the run has failed. */
  public Optional<String> violation() {
    return violation;
  }

  /** Runs the phases of a workload, and fails the run if they return a violation or throw. */
  public void check(Supplier<Optional<String>> phases) {
    try {
      phases.get().ifPresent(this::fail);
    } catch (RuntimeException | AssertionError thrown) {
      // Justification for the broad catch: any exception in a step of a node fails this seed only.
      StackTraceElement[] at = thrown.getStackTrace();
      violation = Optional.of("a node threw " + thrown + (at.length == 0 ? "" : ", at " + at[0]));
      log(violation.get());
    }
  }
}
