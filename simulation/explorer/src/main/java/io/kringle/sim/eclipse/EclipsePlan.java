package io.kringle.sim.eclipse;

import io.kringle.sim.CountLimits;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What a simulation of hostile nodes is to do.
 *
 * @param nodes how many form the ring, {@value #MIN_NODES} to {@value #MAX_NODES}
 * @param hostile the share of them that is hostile, above 0 to {@value #MAX_HOSTILE}
 * @param ids how the ids of those come about
 * @param strategy what those do
 * @param newcomers how many honest nodes join while those are at work, 0 to {@value #MAX_NEWCOMERS}
 * @param lookups how many, 1 to {@value #MAX_LOOKUPS}
 * @param publicRing what any machine may join; if empty, nodes are admitted
 * @param seed of every random choice
 * @param latencies a file with a matrix of round trips; if empty, nodes are points in a square
 */
public record EclipsePlan(
    int nodes,
    double hostile,
    IdSource ids,
    AttackStrategy strategy,
    int newcomers,
    int lookups,
    Optional<PublicRing> publicRing,
    long seed,
    Optional<Path> latencies) {
  private static final int MIN_NODES = 20;
  private static final int MAX_NODES = 20_000;
  private static final int MAX_NEWCOMERS = 1_000;
  private static final int MAX_LOOKUPS = 1_000_000;
  private static final double MAX_HOSTILE = 0.9;

  /** Checks the ranges. */
  public EclipsePlan {
    CountLimits.check("--nodes", nodes, MIN_NODES, MAX_NODES);
    CountLimits.check("--newcomers", newcomers, 0, MAX_NEWCOMERS);
    CountLimits.check("--lookups", lookups, MAX_LOOKUPS);
    if (!(hostile * nodes >= 1 && hostile <= MAX_HOSTILE)) {
      throw new IllegalArgumentException(
          "--hostile must be one node to " + MAX_HOSTILE + " of all, was " + hostile);
    }
  }
}
