package io.kringle.sim.services;

import io.kringle.sim.CountLimits;
import io.kringle.sim.seeds.SeedPlan;

/**
 * What an exploration of services is to do.
 *
 * @param seeds which, and what happens to their rings
 * @param tasks how many are added in a run, about, 1 to {@value #MAX_TASKS}
 */
public record ServicesPlan(SeedPlan seeds, int tasks) {
  /**
   * The most tasks; less than the outcomes that a queue keeps, so that all are there in the end.
   */
  public static final int MAX_TASKS = 2_000;

  /** Checks the range. */
  public ServicesPlan {
    CountLimits.check("--tasks", tasks, MAX_TASKS);
  }
}
