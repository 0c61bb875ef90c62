package io.kringle.testing;

import io.kringle.replication.SpaceLevel;

/** Sets the space that a simulated disk reports, for the tests of a feature. */
public final class SimulatedSpace {

  private SimulatedSpace() {}

  /** Makes the disk of a running member report this level. */
  public static void set(SimulatedRing<?> ring, int node, SpaceLevel level) {
    ring.member(node).directory().records().spaceLevel(level);
  }
}
