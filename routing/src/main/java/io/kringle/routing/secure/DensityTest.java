package io.kringle.routing.secure;

import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import java.util.List;

/**
 * Whether the nodes that a search has found around a key can be all that there are: the routing
 * failure test of Castro et al. 2002, section 5.2.
 *
 * <p>Ids are spread evenly, so nodes are about as far apart there as here, where this node knows
 * its leaves. Hostile nodes that name only each other are as much farther apart as they are fewer.
 */
public final class DensityTest {
  /** How many times as far apart as here they may be, by chance. */
  private static final double MAX_SIZE = 1.5;

  private final RingView ring;

  public DensityTest(RingView ring) {
    this.ring = ring;
  }

  /**
   * The verdict on the nodes nearest to a key.
   *
   * @param nearest on both sides of it, the farthest last; not empty
   */
  public boolean isPassed(Id key, List<Peer> nearest) {
    Id farthest = nearest.get(nearest.size() - 1).id();
    double apart = 2 * share(key.distanceTo(farthest)) / nearest.size();
    LeafSet leaves = ring.leafSet();
    return apart <= MAX_SIZE * leaves.span() / leaves.peers().size();
  }

  /** Of the circle. */
  private static double share(Id length) {
    return (length.high() >>> 1) * 0x1p-63;
  }
}
