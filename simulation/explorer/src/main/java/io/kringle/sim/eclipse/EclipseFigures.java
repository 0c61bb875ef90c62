package io.kringle.sim.eclipse;

import io.kringle.sim.Distribution;

/**
 * Measures how many key lookups by honest nodes succeed during a simulated attack, and how fast.
 *
 * @param begun the number of lookups
 * @param reached those that reached the nearest honest node within 30 seconds
 * @param passedOver the keys that were skipped because hostile nodes own them
 * @param millis the latencies of the successful lookups
 */
public record EclipseFigures(int begun, int reached, int passedOver, Distribution millis) {
  /** Returns the share of successful lookups, or 1 if there were no lookups. */
  public double share() {
    return begun == 0 ? 1 : (double) reached / begun;
  }

  /** Returns the share of the drawn keys that hostile nodes own. */
  public double ownedByHostile() {
    return passedOver == 0 ? 0 : (double) passedOver / (passedOver + begun);
  }
}
