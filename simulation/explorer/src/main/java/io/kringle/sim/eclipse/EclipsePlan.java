package io.kringle.sim.eclipse;

import io.kringle.sim.CountLimits;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The parameters of a simulated attack in which hostile nodes collude to misroute lookups.
 *
 * @param hostile the share of hostile nodes
 * @param newcomers the number of honest nodes that join during the attack
 * @param publicRing empty for a ring with admission
 * @param latencies a matrix of round-trip times; if empty, nodes are points in a square
 */
public record EclipsePlan(
    int nodes,
    double hostile,
    AttackerIdStrategy ids,
    AttackStrategy strategy,
    int newcomers,
    int lookups,
    Optional<PublicRingParameters> publicRing,
    long seed,
    Optional<Path> latencies) {
  private static final int MIN_NODES = 20;
  private static final int MAX_NODES = 20_000;
  private static final int MAX_NEWCOMERS = 1_000;
  private static final int MAX_LOOKUPS = 1_000_000;
  private static final double MAX_HOSTILE = 0.9;

  public EclipsePlan {
    CountLimits.check("--nodes", nodes, MIN_NODES, MAX_NODES);
    CountLimits.check("--newcomers", newcomers, 0, MAX_NEWCOMERS);
    CountLimits.check("--lookups", lookups, MAX_LOOKUPS);
    if (!(hostile * nodes >= 1 && hostile <= MAX_HOSTILE)) {
      throw new IllegalArgumentException(
          "--hostile must be a fraction that gives at least one hostile node and is at most "
              + MAX_HOSTILE
              + ", was "
              + hostile);
    }
  }
}
