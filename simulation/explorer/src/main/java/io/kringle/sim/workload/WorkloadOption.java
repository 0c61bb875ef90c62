package io.kringle.sim.workload;

import java.math.BigDecimal;
import java.util.List;
import java.util.stream.Stream;

/**
 * An integer command-line option of a simulation test.
 *
 * @param name the option with its dashes, such as {@code --keys}
 * @param description the help text, without the range, the default and a full stop
 * @param min the minimum value
 * @param max the maximum value
 * @param defaultValue the default, or {@link #RANDOM}
 * @param unit the unit of the three numbers
 */
public record WorkloadOption(
    String name, String description, int min, int max, int defaultValue, OptionUnit unit) {
  /** The default of an option whose value each run draws from its seed. */
  public static final int RANDOM = -1;

  /** The initial size of the ring. */
  public static final WorkloadOption NODES =
      new WorkloadOption("--nodes", "The initial number of nodes", 1, 50, 6);

  /** The number of nodes that store nothing; see {@link RunConfig#clientNodes}. */
  public static final WorkloadOption CLIENT_NODES =
      new WorkloadOption(
          "--client-nodes",
          "The number of client nodes, on which some of the callers run",
          0,
          50,
          RANDOM);

  /** The duration of the fault phase. */
  public static final WorkloadOption SECONDS =
      new WorkloadOption(
          "--seconds", "The duration of the faults in virtual seconds", 1, 3_600, 40);

  /** The mean time between two faults. Tests shorten it to provoke rare bugs. */
  public static final WorkloadOption FAULT_INTERVAL =
      new WorkloadOption(
          "--fault-interval", "The mean time between faults in virtual seconds", 1, 3_600, RANDOM);

  /** Returns the options of a ring under random faults, followed by those of its drivers. */
  public static List<WorkloadOption> ofFaultyRing(WorkloadOption... ofDrivers) {
    return Stream.concat(
            Stream.of(NODES, CLIENT_NODES, SECONDS, FAULT_INTERVAL), Stream.of(ofDrivers))
        .toList();
  }

  /** Creates an option whose value is a plain integer. */
  public WorkloadOption(String name, String description, int min, int max, int defaultValue) {
    this(name, description, min, max, defaultValue, OptionUnit.COUNT);
  }

  /**
   * Parses a value from the command line.
   *
   * @throws IllegalArgumentException if the value is malformed or out of range
   */
  public int parse(String text) {
    BigDecimal value = unit.parse(name, text);
    if (value.doubleValue() < min || value.doubleValue() > max) {
      throw new IllegalArgumentException(
          "%s must be between %s and %s, was %s"
              .formatted(name, unit.format(min), unit.format(max), text));
    }
    return value.intValue();
  }
}
