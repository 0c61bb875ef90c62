package io.kringle.testing;


import io.kringle.replication.SpaceLevel;

/** Sets the space that the disk of a simulated member reports. */
public final class SimulatedSpace {

  private SimulatedSpace() {}

  public static void set(SimulatedRing<?> ring, int node, SpaceLevel level) {
    ring.member(node).directory().records().spaceLevel(level);
  }
}
