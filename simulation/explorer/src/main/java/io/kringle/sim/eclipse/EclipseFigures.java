package io.kringle.sim.eclipse;

import io.kringle.sim.Distribution;

/**
 * What became of lookups by honest nodes.
 *
 * @param begun how many were begun
 * @param reached how many of them arrived within 30 seconds at the honest node nearest to their key
 * @param passedOver how many keys were drawn before, and not looked up as hostile nodes own them
 * @param millis how long those took
 */
public record EclipseFigures(int begun, int reached, int passedOver, Distribution millis) {
  /** The part that arrived, 0 to 1; 1 if there was none. */
  public double share() {
    return begun == 0 ? 1 : (double) reached / begun;
  }

  /** The part of all keys that hostile nodes own, 0 to 1; 0 if no key was drawn. */
  public double ownedByHostile() {
    return passedOver == 0 ? 0 : (double) passedOver / (passedOver + begun);
  }
}
