package io.kringle.sim.eclipse;

/**
 * The same lookups past the same hostile nodes, twice.
 *
 * @param plan what was to be done
 * @param undefended where the honest nodes trust every node
 * @param defended where they trust none
 */
public record EclipseReport(EclipsePlan plan, EclipseOutcome undefended, EclipseOutcome defended) {
  private static final double TARGET = 0.999;

  /** Whether enough of the defended lookups of keys that honest nodes own have arrived. */
  public boolean meetsTarget() {
    return defended.honest().share() >= TARGET;
  }
}
