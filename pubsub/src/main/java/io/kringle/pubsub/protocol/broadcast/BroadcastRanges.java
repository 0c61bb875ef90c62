package io.kringle.pubsub.protocol.broadcast;

import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Splits the id range that a broadcast must cover into disjoint shares, one per known node in it.
 * See El-Ansary, Alima, Brand and Haridi 2003, <em>Efficient broadcast in structured peer-to-peer
 * networks</em>.
 *
 * <p>In the paper a share starts at its node, because Chord's fingers point clockwise. Here it
 * starts at the prefix that distinguishes its node from the previous one. A node that represents a
 * prefix in a Pastry routing table thus covers all nodes with that prefix (Castro, Jones,
 * Kermarrec, Rowstron, Theimer, Wang, Wolman 2003), and a broadcast is as deep as a route.
 *
 * <p>Invariants: shares do not overlap, each contains its node, and with this node's share they
 * cover the range. A node that knows its neighbours has no other node in its own share, so every
 * node is reached and the recursion ends.
 */
final class BroadcastRanges {
  private BroadcastRanges() {}

  /** The ids from {@code from} (inclusive) to {@code to} (exclusive), covered by {@code node}. */
  record Share(Peer node, Id from, Id to) {}

  /**
   * Returns the shares of all known nodes in {@code [from, to)} except {@code self}, in clockwise
   * order. Equal bounds mean the whole ring.
   */
  static List<Share> of(Peer self, List<Peer> known, Id from, Id to) {
    Map<Id, Peer> within = new LinkedHashMap<>();
    for (Peer peer : known) {
      if (peer.id().isBetween(from, to)) {
        within.put(peer.id(), peer);
      }
    }
    if (self.id().isBetween(from, to)) {
      within.put(self.id(), self);
    }
    List<Peer> nodes = new ArrayList<>(within.values());
    nodes.sort(Comparator.comparing(peer -> peer.id().minus(from)));
    List<Share> shares = new ArrayList<>();
    boolean isCircle = from.equals(to);
    for (int i = 0; i < nodes.size(); i++) {
      Peer node = nodes.get(i);
      Id before = nodes.get((i == 0 ? nodes.size() : i) - 1).id();
      Id after = nodes.get((i + 1) % nodes.size()).id();
      Id begin = i == 0 && !isCircle ? from : border(before, node.id());
      Id end = i == nodes.size() - 1 && !isCircle ? to : border(node.id(), after);
      if (!node.id().equals(self.id())) {
        shares.add(new Share(node, begin, end));
      }
    }
    return shares;
  }

  /** Returns the first id with the shortest prefix of {@code right} that {@code left} lacks. */
  static Id border(Id left, Id right) {
    int digits = left.compareTo(right) < 0 ? left.sharedPrefix(right) + 1 : 1;
    byte[] bytes = right.toBytes();
    for (int digit = digits; digit < Id.DIGITS; digit++) {
      bytes[digit / 2] &= (byte) (digit % 2 == 0 ? 0x0f : 0xf0);
    }
    return Id.fromBytes(bytes, 0);
  }
}
