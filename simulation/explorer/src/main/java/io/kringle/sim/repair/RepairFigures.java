package io.kringle.sim.repair;

import io.kringle.sim.Distribution;
import java.time.Duration;
import java.util.Optional;

/** Measures a simulated ring's recovery from one specific kind of fault. Times are virtual. */
public sealed interface RepairFigures {

  /**
   * The results of lookups during the two minutes after a {@link RepairFault#CRASH}.
   *
   * @param lost the lookups that did not arrive within 30 seconds
   * @param misdelivered the lookups that arrived at a node other than the closest
   * @param correctAfter the time from the crash to the start of the last failed lookup, or zero
   * @param slowUntil the time from the crash to the end of the last lookup over 5 seconds, or zero
   */
  record Crash(int lookups, int lost, int misdelivered, Duration correctAfter, Duration slowUntil)
      implements RepairFigures {}

  /**
   * The results of a {@link RepairFault#SPLIT}.
   *
   * @param twoRingsAfter the time until each half agreed on its own ring; empty if they never did
   */
  record Split(Optional<Duration> twoRingsAfter) implements RepairFigures {}

  /**
   * The results of a {@link RepairFault#CROWD}.
   *
   * @param refused the number of join attempts that were retried
   * @param joinMillis the times until the nodes were active
   */
  record Crowd(int crowd, int refused, Distribution joinMillis) implements RepairFigures {}
}
