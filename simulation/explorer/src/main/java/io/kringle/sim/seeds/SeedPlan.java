package io.kringle.sim.seeds;

import io.kringle.sim.CountLimits;
import io.kringle.sim.faults.FaultKind;
import java.time.Duration;
import java.util.Set;

/**
 * Which seeds are run, and what happens to the ring of each.
 *
 * @param first the first of the seeds, each of which is a run of its own
 * @param last the last of them; at most {@value #MAX_SEEDS} in all
 * @param nodes how many nodes a ring starts with, 1 to {@value #MAX_NODES}
 * @param faults which may happen
 * @param duration the virtual time that faults go on for; at most an hour
 * @param threads how many seeds run at a time, 1 to {@value #MAX_THREADS}
 */
public record SeedPlan(
    long first, long last, int nodes, Set<FaultKind> faults, Duration duration, int threads) {
  /** The largest ring. */
  public static final int MAX_NODES = 50;

  /** The most seeds. */
  public static final int MAX_SEEDS = 1_000_000;

  /** The most threads. */
  public static final int MAX_THREADS = 256;

  private static final Duration MAX_DURATION = Duration.ofHours(1);

  /** Checks the ranges. */
  public SeedPlan {
    faults = Set.copyOf(faults);
    CountLimits.checkSeeds(first, last, MAX_SEEDS);
    CountLimits.check("--nodes", nodes, MAX_NODES);
    CountLimits.check("--threads", threads, MAX_THREADS);
    CountLimits.check("--seconds", duration, MAX_DURATION);
  }

  /** How many runs that makes. */
  public int count() {
    return (int) (last - first + 1);
  }
}
