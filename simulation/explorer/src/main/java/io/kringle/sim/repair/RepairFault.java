package io.kringle.sim.repair;

import java.util.Locale;

/** The large faults that a simulation can inject to measure how a ring recovers. */
public enum RepairFault {
  /** Half of the nodes vanish at the same instant. */
  CRASH,
  /** Two random halves are partitioned for ten minutes. */
  SPLIT,
  /** Many nodes join at the same moment. */
  CROWD;

  /** Returns the name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
