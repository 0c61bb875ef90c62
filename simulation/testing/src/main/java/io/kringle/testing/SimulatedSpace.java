package io.kringle.testing;

import io.kringle.replication.SpaceLevel;
import io.kringle.replication.StorageSpace;

/** Sets the space that a simulated disk reports, for the tests of a feature. */
public final class SimulatedSpace {

  private SimulatedSpace() {}

  /** Makes the disk of a running member report this level. */
  public static void set(SimulatedRing<?> ring, int node, SpaceLevel level) {
    ring.member(node).directory().records().spaceLevel(level);
  }

  /** Makes the disk of a running member report this space. */
  public static void set(SimulatedRing<?> ring, int node, StorageSpace space) {
    ring.member(node).directory().records().space(space);
  }
}
