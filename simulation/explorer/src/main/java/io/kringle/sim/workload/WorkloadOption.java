package io.kringle.sim.workload;

/**
 * An integer command-line option of a simulation test.
 *
 * @param name the option with its dashes, such as {@code --keys}
 * @param description the help text, without the range, the default and a full stop
 * @param min the minimum value
 * @param max the maximum value
 * @param defaultValue the default, or {@link #RANDOM}
 */
public record WorkloadOption(String name, String description, int min, int max, int defaultValue) {
  /** The default of an option whose value each run draws from its seed. */
  public static final int RANDOM = -1;

  /** The initial size of the ring. */
  public static final WorkloadOption NODES =
      new WorkloadOption("--nodes", "The initial number of nodes", 1, 50, 6);

  /** The duration of the fault phase. */
  public static final WorkloadOption SECONDS =
      new WorkloadOption(
          "--seconds", "The duration of the faults in virtual seconds", 1, 3_600, 40);
}
