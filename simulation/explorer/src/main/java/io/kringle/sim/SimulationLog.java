package io.kringle.sim;

import io.kringle.testkit.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** What was done to an explored ring, and when; as many lines as a person may want to read. */
public final class SimulationLog {
  private static final int MAX_DURATION = 10_000;

  private final Simulation simulation;
  private final List<String> lines = new ArrayList<>();

  /** A story without a line yet, which takes the time from the simulation. */
  public SimulationLog(Simulation simulation) {
    this.simulation = simulation;
  }

  /** Adds a line, with the virtual time of now. */
  public void add(String what) {
    if (lines.size() < MAX_DURATION) {
      lines.add(String.format(Locale.ROOT, "%10.3f s  %s", simulation.now() / 1e9, what));
    }
  }

  /** What was told, in its order; nothing after the first 10 000 lines. */
  public List<String> lines() {
    return List.copyOf(lines);
  }
}
