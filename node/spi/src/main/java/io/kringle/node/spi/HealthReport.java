package io.kringle.node.spi;

import io.kringle.Health;
import io.kringle.RingHealth;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects what the layers of a node contribute to its {@link Health}, one line for each finding.
 * Used within one step.
 */
public final class HealthReport {
  private final List<String> problems = new ArrayList<>();
  private final List<String> risks = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  /** Reports that something does not work, or that data is lost. */
  public void problem(String line) {
    problems.add(line);
  }

  /**
   * Reports that the loss of one node may now lose data or make it unavailable. A layer that cannot
   * tell yet must report a risk too, because silence tells the operator to go on.
   */
  public void risk(String line) {
    risks.add(line);
  }

  /** Adds a risk that only an operator can remove, so that no procedure waits for its end. */
  public void lastingRisk(String line) {
    risk(line + RingHealth.LASTING);
  }

  /** Reports something that deserves attention, but is no reason to postpone a restart. */
  public void warning(String line) {
    warnings.add(line);
  }

  /** Returns the health of a live node with these findings. */
  public Health toHealth(boolean isReady) {
    return new Health(true, isReady, problems, risks, warnings);
  }
}
