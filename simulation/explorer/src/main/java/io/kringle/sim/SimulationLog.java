package io.kringle.sim;

import io.kringle.testkit.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A bounded, human-readable log of the faults and other events of a run. */
public final class SimulationLog {
  private static final int MAX_DURATION = 10_000;

  private final Simulation simulation;
  private final List<String> lines = new ArrayList<>();

  /** Creates an empty log that takes its timestamps from the simulation. */
  public SimulationLog(Simulation simulation) {
    this.simulation = simulation;
  }

  /** Adds a line with the current virtual time. */
  public void add(String what) {
    if (lines.size() < MAX_DURATION) {
      lines.add(String.format(Locale.ROOT, "%10.3f s  %s", simulation.now() / 1e9, what));
    }
  }

  /** Returns the first 10 000 lines. */
  public List<String> lines() {
    return List.copyOf(lines);
  }
}
