package io.kringle.replication.context;

import io.kringle.common.BoundedMap;
import io.kringle.replication.ReplicationConfig;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.List;

/**
 * Remembers how many replicas this node and its neighbours are configured to keep. Each arc gets as
 * many replicas as its leader wants, so a node must not wait for what only its own setting calls
 * for. Used in steps.
 */
public final class ReplicaCounts {
  /** Twice the size of the largest leaf set. */
  private static final int MAX_PEERS = 128;

  private final int own;
  private final BoundedMap<Id, Integer> others = new BoundedMap<>(MAX_PEERS);

  public ReplicaCounts(int own) {
    this.own = own;
  }

  /** Notes the setting of a leaf, unless it is out of range. */
  public void learn(Peer leaf, int replicas) {
    if (replicas >= 1 && replicas <= ReplicationConfig.MAX_REPLICAS) {
      others.putNewest(leaf.id(), replicas);
    }
  }

  /** Returns the setting of a node; that of this node if it is unknown. */
  public int of(Id node) {
    return others.getOrDefault(node, own);
  }

  /** Returns how many nodes must remain when this one leaves: no more than its leaves want. */
  public int neededAfterLeaving(List<Peer> leaves) {
    return Math.min(own, leaves.stream().mapToInt(leaf -> of(leaf.id())).max().orElse(own));
  }
}
