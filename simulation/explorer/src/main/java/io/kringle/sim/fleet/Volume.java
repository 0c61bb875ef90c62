package io.kringle.sim.fleet;

/**
 * Identifies the data directory of one simulated node. A feature that keeps files there maps
 * volumes to their content.
 */
public final class Volume {
  private boolean exists = true;

  Volume() {}

  /** Returns false once the directory is erased or thrown away. */
  public boolean exists() {
    return exists;
  }

  void erase() {
    exists = false;
  }
}
