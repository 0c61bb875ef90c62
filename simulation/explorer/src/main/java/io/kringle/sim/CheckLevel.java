package io.kringle.sim;

/**
 * Decides how thoroughly a simulation run is checked. The level does not change the run. A broken
 * invariant lasts for more than a few steps, and codec bugs show quickly, so only some seeds get
 * the full checks. Full checks for all seeds would reduce throughput by a third.
 */
final class CheckLevel {
  private static final int CLOSE_INTERVAL = 4;
  private static final int STEPS_PER_CHECK = 8;

  private CheckLevel() {}

  /** Returns whether messages are serialized, and invariants are checked after every step. */
  static boolean isClose(long seed) {
    return seed % CLOSE_INTERVAL == 0;
  }

  static int stepsPerCheck(long seed) {
    return isClose(seed) ? 1 : STEPS_PER_CHECK;
  }
}
