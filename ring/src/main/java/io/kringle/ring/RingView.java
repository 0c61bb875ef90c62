package io.kringle.ring;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Tells higher layers about this node's ring neighbours. Called only on its event loop. */
public interface RingView {

  Peer self();

  /** Whether the node has joined its ring and may serve its arc. */
  boolean isActive();

  /** Whether this node is an active member, so that its leaves define the arc that it owns. */
  default boolean ownsArc() {
    return isActive() && !self().isClient();
  }

  /**
   * Whether this node and a peer are both members. Only members maintain the ring together: they
   * ping each other, keep each other in tables, and pin their connections.
   */
  default boolean isBetweenMembers(Peer other) {
    return !self().isClient() && !other.isClient();
  }

  /** The live members around this node. On a client they do not define an arc. */
  LeafSet leafSet();

  /** The node with this id, if it is a leaf or a remembered peer. */
  Optional<Peer> find(Id id);

  /** Whether {@code peer} was recently found dead, and has not been heard from since. */
  boolean isFailed(Id peer);

  /**
   * Returns the zone of this node, a leaf or a recent leaf: the zone that it declared, or else its
   * host. Empty for all nodes where zones are ignored, as in a public ring.
   */
  default String zoneOf(Peer peer) {
    return "";
  }

  /** Probes an unresponsive peer immediately, and drops it if it is dead. */
  void suspect(Peer peer);

  /** Describes why a client reaches no member. Empty while it reaches one, and on a member. */
  default Optional<String> problem() {
    return Optional.empty();
  }

  /** Returns the addresses of the seeds and of the remembered peers. */
  default List<Endpoint> contactPoints() {
    return List.of();
  }

  /** Probes the given peers if they would be leaves. */
  default void discovered(List<Peer> peers) {}

  /**
   * Returns the usable known member that is closest to {@code key}, among the other nodes that can
   * be dialled. A member knows its leaves; a client also knows the members that it has used.
   */
  default Optional<Peer> closestMember(Id key, Predicate<Peer> usable) {
    return leafSet().peers().stream()
        .filter(leaf -> leaf.endpoint().isDialable() && usable.test(leaf))
        .reduce((best, leaf) -> key.isCloserTo(leaf.id(), best.id()) ? leaf : best);
  }

  /**
   * Returns the member that owns this node's id: on a member, the node itself. Empty while a client
   * knows no live member. It changes only with the leaves.
   */
  default Optional<Peer> home() {
    return Optional.of(leafSet().closest(self().id())).filter(owner -> !owner.isClient());
  }

  /** Adds a listener, which cannot be removed. */
  void listen(RingListener listener);

  /** Whether this node is active, and is the closest known node to {@code key}. */
  default boolean owns(Id key) {
    return isActive() && leafSet().arc().contains(key);
  }

  /** Returns what {@link #find} knows under a peer's id, or else that peer. */
  default Peer latest(Peer peer) {
    Peer leaf = leafSet().findOrNull(peer.id());
    return leaf != null ? leaf : find(peer.id()).orElse(peer);
  }
}
