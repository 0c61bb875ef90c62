package io.kringle.sim.eclipse;

import io.kringle.sim.CountLimits;

/**
 * The parameters of a simulated attack on a ring that any machine may join. Ids cost work, nodes
 * sign their addresses, and honest nodes accept few neighbours and table entries from one network.
 *
 * @param power the number of ids that the attacker can try for each id that an honest node tries
 * @param networks the number of networks that hold the hostile nodes; each honest node has its own
 */
public record PublicRingParameters(int power, int networks) {
  /** Exceeds the number of nodes, so that each node has its own network. */
  public static final int MAX_NETWORKS = 65_536;

  private static final int MAX_POWER = 1_000;

  public PublicRingParameters {
    CountLimits.check("--power", power, MAX_POWER);
    CountLimits.check("--networks", networks, MAX_NETWORKS);
  }
}
