package io.kringle.sim.eclipse;

import io.kringle.sim.CountLimits;

/**
 * A ring that any machine may join: ids cost work, nodes sign their addresses, and honest ones take
 * few neighbours and table entries from one network.
 *
 * @param power how many ids the hostile nodes together can look at for each one of an honest node,
 *     1 to {@value #MAX_POWER}
 * @param networks how many networks the hostile nodes are in, 1 to {@value #MAX_NETWORKS}; each
 *     honest node has its own
 */
public record PublicRing(int power, int networks) {
  /** More than there are nodes, so that each has its own. */
  public static final int MAX_NETWORKS = 65_536;

  private static final int MAX_POWER = 1_000;

  /** Checks the ranges. */
  public PublicRing {
    CountLimits.check("--power", power, MAX_POWER);
    CountLimits.check("--networks", networks, MAX_NETWORKS);
  }
}
