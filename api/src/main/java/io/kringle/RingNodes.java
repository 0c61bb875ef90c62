package io.kringle;

import java.util.List;

/**
 * The nodes of a ring, as returned by {@link Kringle#nodes}.
 *
 * @param nodes the nodes that responded, in clockwise order, starting with the queried node
 * @param partial whether nodes may be missing, because the ring has more than 1 000 nodes, the
 *     timeout expired, or neighbours did not respond
 */
public record RingNodes(List<NodeInfo> nodes, boolean partial) {
  /** Copies the list. */
  public RingNodes {
    nodes = List.copyOf(nodes);
  }

  /**
   * Returns the arcs that these nodes store, in clockwise order. Each arc appears once, as
   * described by its leader or, if the leader did not respond, by the member with the most advanced
   * log. The problems reported by all members are included.
   */
  public List<NodeInfo.Replica> arcs() {
    return ReplicaReports.merge(nodes);
  }
}
