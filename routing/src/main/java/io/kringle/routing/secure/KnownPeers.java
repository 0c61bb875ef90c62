package io.kringle.routing.secure;

import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.routing.table.Digits;
import io.kringle.routing.table.RoutingTable;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** The neighbours and routing table entries that this node can report to a searching peer. */
final class KnownPeers {
  /** The number of entries reported for a key. */
  private static final int ENTRIES = 4;

  private final RingView ring;
  private final RoutingTable table;

  KnownPeers(RingView ring, RoutingTable table) {
    this.ring = ring;
    this.table = table;
  }

  /** Returns the entries near a key, and all leaves if a leaf is nearer than those. */
  List<Peer> near(Id key) {
    List<Peer> near = entriesNear(key);
    LeafSet leaves = ring.leafSet();
    Id leaf = leaves.closest(key).id();
    if (near.stream().noneMatch(entry -> key.isCloserTo(entry.id(), leaf))) {
      near.removeIf(entry -> leaves.contains(entry.id()));
      near.addAll(leaves.peers());
    }
    return near;
  }

  /** Scans outwards from the key's cell; columns are in the order of the circle. */
  private List<Peer> entriesNear(Id key) {
    List<Peer> entries = new ArrayList<>();
    int row = Math.min(Digits.shared(ring.self().id(), key), Digits.COUNT - 1);
    int column = Digits.at(key, row);
    for (int step = 0; step < Digits.BASE && entries.size() < ENTRIES; step++) {
      int away = (step + 1) / 2;
      int next = Math.floorMod(step % 2 == 0 ? column - away : column + away, Digits.BASE);
      RoutingTable.Entry entry = table.entry(row, next);
      if (entry != null) {
        entries.add(entry.peer());
      }
    }
    return entries;
  }

  boolean isSelf(Peer peer) {
    return peer.id().equals(ring.self().id());
  }

  /** Removes an unresponsive peer from the table. */
  void silent(Peer peer) {
    if (table.contains(peer)) {
      table.remove(peer.id());
    }
  }

  /** Returns up to {@code count} random peers. */
  List<Peer> some(int count, RandomGenerator random) {
    List<Peer> all = new ArrayList<>(ring.leafSet().peers());
    all.addAll(table.peersFrom(0));
    List<Peer> some = new ArrayList<>();
    while (some.size() < count && !all.isEmpty()) {
      some.add(all.remove(random.nextInt(all.size())));
    }
    return some;
  }
}
