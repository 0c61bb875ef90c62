package io.kringle.blobs.protocol;

import io.kringle.blobs.messages.BlobMessage;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.placement.Zones;
import java.util.List;
import java.util.stream.Stream;

/**
 * The nodes that may store the copies of a blob: the owner of its id, and its neighbours.
 *
 * @param nodes nearest first
 * @param zones the zone of each node
 */
record PlacementCandidates(List<Peer> nodes, List<String> zones) {

  static PlacementCandidates around(Id key, RingView ring) {
    List<Peer> nodes = ring.leafSet().closest(key, BlobMessage.MAX_PEERS);
    return new PlacementCandidates(nodes, nodes.stream().map(ring::zoneOf).toList());
  }

  /**
   * Orders some of the nodes: first those whose zones have the fewest copies, and then the nearest.
   *
   * @param holders the nodes that have a copy or will get one; none of them is eligible
   */
  Stream<Peer> bestFirst(List<Peer> eligible, List<Peer> holders) {
    List<Peer> all = Stream.concat(holders.stream(), eligible.stream()).toList();
    return Zones.spread(all, all.size(), this::zoneOf).stream().filter(eligible::contains);
  }

  /** The zone of a holder is unknown if so many nodes have joined that it is no longer a leaf. */
  private String zoneOf(Peer node) {
    int index = nodes.stream().map(Peer::id).toList().indexOf(node.id());
    return index < 0 || index >= zones.size() ? "" : zones.get(index);
  }
}
