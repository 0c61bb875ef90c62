package io.kringle.sim;

/**
 * How closely a run is watched. Whatever it shows, the run is the same: what is broken stays broken
 * for longer than a few steps, and what a codec loses is soon found. Watching all runs closely
 * would leave time for two thirds of the seeds.
 */
final class CheckLevel {
  private static final int CLOSE_INTERVAL = 4;
  private static final int STEPS_PER_CHECK = 8;

  private CheckLevel() {}

  /** Whether messages pass through bytes, and invariants are checked after every step. */
  static boolean isClose(long seed) {
    return seed % CLOSE_INTERVAL == 0;
  }

  /** After how many steps of a node its invariants are checked. */
  static int stepsPerCheck(long seed) {
    return isClose(seed) ? 1 : STEPS_PER_CHECK;
  }
}
