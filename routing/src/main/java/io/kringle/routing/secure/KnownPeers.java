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

/** The peers that a node can name: its leaves, and the entries of one of its tables. */
final class KnownPeers {
  /** How many entries are named for a key. */
  private static final int ENTRIES = 4;

  private final RingView ring;
  private final RoutingTable table;

  KnownPeers(RingView ring, RoutingTable table) {
    this.ring = ring;
    this.table = table;
  }

  /**
   * Entries near a key, and all leaves if one of those is nearer: then the key is not far, and this
   * node knows its surroundings.
   */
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

  /** From the cell of the key on to both sides: columns are in the order of the circle. */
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

  /** A peer does not answer. */
  void silent(Peer peer) {
    if (table.rival(peer.id()).filter(entry -> entry.peer().equals(peer)).isPresent()) {
      table.remove(peer.id());
    }
  }

  /** Random ones of all, so many if there are. */
  List<Peer> some(int count, RandomGenerator random) {
    List<Peer> all = new ArrayList<>(ring.leafSet().peers());
    table.forEachFrom(0, entry -> all.add(entry.peer()));
    List<Peer> some = new ArrayList<>();
    while (some.size() < count && !all.isEmpty()) {
      some.add(all.remove(random.nextInt(all.size())));
    }
    return some;
  }
}
