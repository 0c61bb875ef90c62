package io.kringle.sim.eclipse;

import java.util.Locale;

/** The ways in which the attackers in a simulation choose their node ids. */
public enum AttackerIdStrategy {
  /** Admission assigns random ids, as for all nodes. */
  ADMITTED,

  /** Hostile nodes choose ids next to one key. */
  CHOSEN;

  /** Returns the name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
