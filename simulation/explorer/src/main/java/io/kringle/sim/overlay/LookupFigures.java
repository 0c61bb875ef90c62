package io.kringle.sim.overlay;

import io.kringle.sim.Distribution;
import java.util.List;

/**
 * Statistics on the key lookups of a routing simulation, such as losses and hop counts.
 *
 * @param begun the number of lookups
 * @param lost those that did not arrive within 30 seconds, although their origin lived
 * @param misdelivered those that arrived at a node other than the closest live member
 * @param orphaned those that were lost because their origin died
 * @param hops the hop counts of the delivered lookups
 * @param stretch the mean latency of remote lookups, divided by the mean latency of the direct path
 * @param ratios the same ratio for each lookup
 * @param astray the numbers of the first lost or misdelivered lookups
 */
public record LookupFigures(
    int begun,
    int lost,
    int misdelivered,
    int orphaned,
    Distribution hops,
    double stretch,
    Distribution ratios,
    List<Integer> astray) {

  /** Returns whether no lookup was lost or misdelivered. */
  public boolean areFlawless() {
    return lost == 0 && misdelivered == 0;
  }
}
