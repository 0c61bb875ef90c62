package io.kringle.sim.explore;

import io.kringle.sim.CountLimits;
import java.time.Duration;
import java.util.OptionalInt;

/**
 * What an exploration is to do.
 *
 * @param firstSeed the first of the seeds, each of which is a run of its own
 * @param lastSeed the last of them; at most {@value #MAX_SEEDS} in all
 * @param nodes how many nodes a ring starts with, {@value #MIN_NODES} to {@value #MAX_NODES}; if
 *     empty, each seed draws that
 * @param faults the virtual time that faults go on for; at most a day
 * @param threads how many seeds run at a time
 */
public record ExplorePlan(
    long firstSeed, long lastSeed, OptionalInt nodes, Duration faults, int threads) {
  /** The smallest ring that is explored. */
  public static final int MIN_NODES = 3;

  /** The largest ring that is explored. */
  public static final int MAX_NODES = 50;

  private static final int MAX_SEEDS = 1_000_000;
  private static final int MAX_THREADS = 256;
  private static final Duration MAX_DURATION = Duration.ofDays(1);

  /** Checks the ranges. */
  public ExplorePlan {
    CountLimits.checkSeeds(firstSeed, lastSeed, MAX_SEEDS);
    nodes.ifPresent(count -> CountLimits.check("--nodes", count, MIN_NODES, MAX_NODES));
    CountLimits.check("--minutes", faults, MAX_DURATION);
    CountLimits.check("--threads", threads, MAX_THREADS);
  }

  /** How many runs that makes. */
  public int seeds() {
    return (int) (lastSeed - firstSeed + 1);
  }
}
