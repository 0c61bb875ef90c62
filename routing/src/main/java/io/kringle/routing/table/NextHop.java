package io.kringle.routing.table;

import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the next hop for a key: Rowstron and Druschel 2001, figure 1.
 *
 * <p>The next hop is the closest leaf, or shares more digits with the key than this node, or shares
 * as many and is closer. So messages do not loop while leaf sets are consistent.
 */
public final class NextHop {
  private final RingView ring;
  private final RoutingTable table;

  /** The arc of {@link #leaves}, cached because most incoming messages are for this node. */
  private Arc own;

  private LeafSet leaves;

  public NextHop(RingView ring, RoutingTable table) {
    this.ring = ring;
    this.table = table;
    this.leaves = ring.leafSet();
    this.own = leaves.arc();
  }

  /**
   * Returns the next hop for {@code key}, excluding {@code avoided}. Empty if no other node is
   * closer, which does not imply that this node is the owner.
   */
  public Optional<Peer> towards(Id key, List<Id> avoided) {
    refresh();
    if (own.contains(key)) {
      return Optional.empty();
    }
    if (leaves.covers(key)) {
      return closestLeaf(key, avoided);
    }
    Optional<Peer> entry = table.towards(key);
    if (entry.isPresent()) {
      if (isUsable(entry.get(), avoided)) {
        return entry;
      }
      if (ring.isFailed(entry.get().id())) {
        table.remove(entry.get().id());
      }
    }
    return anyCloser(key, avoided);
  }

  /** Whether {@code peer} owns {@code key} according to the leaves, and so has no substitute. */
  public boolean isOwner(Peer peer, Id key) {
    refresh();
    return leaves.covers(key) && leaves.closest(key).equals(peer);
  }

  /**
   * Justification: a changed leaf set is a new object, and comparing members would cost more than
   * it saves.
   */
  @SuppressWarnings("ReferenceEquality")
  private void refresh() {
    LeafSet current = ring.leafSet();
    if (leaves != current) {
      leaves = current;
      own = current.arc();
    }
  }

  private Optional<Peer> closestLeaf(Id key, List<Id> avoided) {
    if (avoided.isEmpty()) {
      Peer closest = leaves.closest(key);
      return closest.id().equals(ring.self().id()) ? Optional.empty() : Optional.of(closest);
    }
    Search search = new Search(key, 0, avoided);
    leaves.peers().forEach(search::consider);
    return search.found();
  }

  /** Handles the rare case of an empty cell. */
  private Optional<Peer> anyCloser(Id key, List<Id> avoided) {
    int shared = Digits.shared(ring.self().id(), key);
    Search search = new Search(key, shared, avoided);
    leaves.peers().forEach(search::consider);
    table.forEachFrom(shared, entry -> search.consider(entry.peer()));
    return search.found();
  }

  private boolean isUsable(Peer peer, List<Id> avoided) {
    return !avoided.contains(peer.id()) && !ring.isFailed(peer.id());
  }

  /** Finds the peer closest to the key among those that share enough digits with it. */
  private final class Search {
    private final Id key;
    private final int minShared;
    private final List<Id> avoided;
    private Peer best = ring.self();

    Search(Id key, int minShared, List<Id> avoided) {
      this.key = key;
      this.minShared = minShared;
      this.avoided = avoided;
    }

    void consider(Peer peer) {
      if (Digits.shared(peer.id(), key) >= minShared
          && key.isCloserTo(peer.id(), best.id())
          && isUsable(peer, avoided)) {
        best = peer;
      }
    }

    Optional<Peer> found() {
      return best.id().equals(ring.self().id()) ? Optional.empty() : Optional.of(best);
    }
  }
}
