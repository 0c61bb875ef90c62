package io.kringle.sim.repair;

import io.kringle.sim.CountLimits;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The parameters of a simulation that measures how a ring recovers from one large fault.
 *
 * @param crowd the number of simultaneous joins; ignored for other faults
 * @param latencies a matrix of round-trip times; if empty, nodes are points in a square
 */
public record RepairPlan(
    RepairFault fault, int nodes, int crowd, long seed, Optional<Path> latencies) {
  /** The default size of the ring. */
  public static final int DEFAULT_NODES = 1_000;

  /** The default size of a crowd. */
  public static final int DEFAULT_CROWD = 100;

  private static final int MIN_NODES = 2;

  /** A split stores every cut link, which makes twelve million at this size. */
  private static final int MAX_NODES = 5_000;

  public RepairPlan {
    CountLimits.check("--nodes", nodes, MIN_NODES, MAX_NODES);
    CountLimits.check("--crowd", crowd, MAX_NODES);
  }
}
