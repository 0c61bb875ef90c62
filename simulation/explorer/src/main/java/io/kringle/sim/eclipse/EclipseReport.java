package io.kringle.sim.eclipse;

/**
 * Compares the effects of a simulated attack with and without secure routing.
 *
 * @param undefended the results when every node is trusted
 * @param defended the results when no node is trusted
 */
public record EclipseReport(EclipsePlan plan, EclipseOutcome undefended, EclipseOutcome defended) {
  private static final double TARGET = 0.999;

  /** Returns whether enough defended lookups reached their honest owners. */
  public boolean meetsTarget() {
    return defended.honest().share() >= TARGET;
  }
}
