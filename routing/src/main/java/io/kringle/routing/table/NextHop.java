package io.kringle.routing.table;

import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Links;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses the node to which a message for a key is forwarded next. See Rowstron and Druschel 2001,
 * figure 1.
 *
 * <p>The next hop is the closest leaf, or shares more digits with the key than this node, or shares
 * as many and is closer. So messages do not loop while leaf sets are consistent. An entry of the
 * table that would need a connection beyond the limit is passed over. A client has no routing
 * table, and chooses the closest member that it knows.
 */
public final class NextHop {
  private final RingView ring;
  private final Links links;
  private final RoutingTable table;

  public NextHop(RingView ring, RoutingTable table, Links links) {
    this.links = links;
    this.ring = ring;
    this.table = table;
  }

  /**
   * Returns the next hop for {@code key}, excluding {@code avoided}. Empty if no other node is
   * closer, which does not imply that this node is the owner.
   */
  public Optional<Peer> towards(Id key, List<Id> avoided) {
    if (ring.self().isClient()) {
      return ring.closestMember(key, member -> !avoided.contains(member.id()));
    }
    LeafSet leaves = ring.leafSet();
    if (leaves.arc().contains(key)) {
      return Optional.empty();
    }
    if (leaves.covers(key)) {
      return closestLeaf(key, avoided);
    }
    Optional<Peer> best = fromTable(key, avoided);
    if (best.isEmpty() || links.isConnected(best.get().id()) || links.mayConnect(best.get().id())) {
      return best;
    }
    return overConnections(key, avoided).or(() -> best);
  }

  /**
   * Returns the best next hop that needs no optional connection: a leaf, or a member to which one
   * is open.
   */
  public Optional<Peer> overConnections(Id key, List<Id> avoided) {
    return closest(key, links.around(key, peer -> isUsable(peer, avoided)), avoided);
  }

  private Optional<Peer> fromTable(Id key, List<Id> avoided) {
    Optional<Peer> entry = table.towards(key);
    if (entry.isPresent()) {
      if (isUsable(entry.get(), avoided)) {
        return entry;
      }
      if (ring.isFailed(entry.get().id())) {
        table.remove(entry.get().id());
      }
    }
    return closest(key, table.peersFrom(Digits.shared(ring.self().id(), key)), avoided);
  }

  /**
   * Returns the members that a client should ask instead of this node: the next hop, and the best
   * leaf in case that one is dead. Only members that are closer and can be dialled qualify.
   */
  public List<Peer> referral(Id key, Peer next) {
    return Stream.concat(Stream.of(next), ring.closestMember(key, any -> true).stream())
        .filter(peer -> peer.endpoint().isDialable() && key.isCloserTo(peer.id(), ring.self().id()))
        .distinct()
        .toList();
  }

  /** Whether {@code peer} owns {@code key} according to the leaves, and so has no substitute. */
  public boolean isOwner(Peer peer, Id key) {
    LeafSet leaves = ring.leafSet();
    return leaves.covers(key) && leaves.closest(key).equals(peer);
  }

  private Optional<Peer> closestLeaf(Id key, List<Id> avoided) {
    LeafSet leaves = ring.leafSet();
    if (avoided.isEmpty()) {
      Peer closest = leaves.closest(key);
      return closest.id().equals(ring.self().id()) ? Optional.empty() : Optional.of(closest);
    }
    return leaves.closerLeaf(key, leaf -> isUsable(leaf, avoided));
  }

  /** Pastry's rare case: the closest leaf or other peer that shares as many digits with the key. */
  private Optional<Peer> closest(Id key, List<Peer> others, List<Id> avoided) {
    int shared = Digits.shared(ring.self().id(), key);
    return Stream.concat(ring.leafSet().peers().stream(), others.stream())
        .filter(peer -> Digits.shared(peer.id(), key) >= shared && isUsable(peer, avoided))
        .reduce((best, peer) -> key.isCloserTo(peer.id(), best.id()) ? peer : best)
        .filter(peer -> key.isCloserTo(peer.id(), ring.self().id()));
  }

  private boolean isUsable(Peer peer, List<Id> avoided) {
    return !avoided.contains(peer.id()) && !ring.isFailed(peer.id());
  }
}
