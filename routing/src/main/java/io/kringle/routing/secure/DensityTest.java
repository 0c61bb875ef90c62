package io.kringle.routing.secure;

import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import java.util.List;

/**
 * Detects that hostile nodes may have hidden a key's owner, by testing whether the ids that a
 * search found are too far apart. This is the routing failure test of Castro et al. 2002, section
 * 5.2.
 *
 * <p>Ids are uniform, so the nodes around a key are about as far apart as this node's leaves.
 * Hostile nodes that report only each other are a minority, and therefore sparser.
 */
public final class DensityTest {
  /** The maximum ratio of the spacing around the key to the spacing of the leaves. */
  private static final double MAX_SPACING_RATIO = 1.5;

  private final RingView ring;

  public DensityTest(RingView ring) {
    this.ring = ring;
  }

  /** {@code nearest} holds nodes on both sides of the key, farthest last, and is not empty. */
  public boolean isPassed(Id key, List<Peer> nearest) {
    Id farthest = nearest.getLast().id();
    double apart = 2 * key.distanceTo(farthest).fraction() / nearest.size();
    LeafSet leaves = ring.leafSet();
    return apart <= MAX_SPACING_RATIO * leaves.span() / leaves.peers().size();
  }
}
