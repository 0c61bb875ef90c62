package io.kringle.sim.repair;

import io.kringle.sim.CountLimits;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What a repair simulation is to do.
 *
 * @param fault what happens to the ring
 * @param nodes how many form it, {@value #MIN_NODES} to {@value #MAX_NODES}
 * @param crowd how many join at once, 1 to {@value #MAX_NODES}; of no meaning for other faults
 * @param seed of every random choice
 * @param latencies a file with a matrix of round trips; if empty, nodes are points in a square
 */
public record RepairPlan(
    RepairFault fault, int nodes, int crowd, long seed, Optional<Path> latencies) {
  /** How many nodes there are where nothing else is said. */
  public static final int DEFAULT_NODES = 1_000;

  /** How many come at once where nothing else is said. */
  public static final int DEFAULT_CROWD = 100;

  private static final int MIN_NODES = 2;

  /** Every link between two halves is remembered as cut: twelve million at this size. */
  private static final int MAX_NODES = 5_000;

  /** Checks the ranges. */
  public RepairPlan {
    CountLimits.check("--nodes", nodes, MIN_NODES, MAX_NODES);
    CountLimits.check("--crowd", crowd, MAX_NODES);
  }
}
