package io.kringle.ring.membership;

import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Holds this node's current ring neighbours (its leaf set), and notifies listeners of changes.
 *
 * <p>Invariant: each leaf has sent a {@link RingMessage.Probe} or {@link RingMessage.ProbeReply}
 * itself, and has not been found dead since.
 */
final class LiveLeafSet {
  private final World world;
  private final ArcTakeover takeover;
  private final List<RingListener> listeners = new ArrayList<>();
  private LeafSet leaves;

  LiveLeafSet(World world, RingConfig config, LeafSet alone) {
    this.world = world;
    this.leaves = alone;
    this.takeover = new ArcTakeover(alone.self(), config.detection());
  }

  LeafSet leaves() {
    return leaves;
  }

  void listen(RingListener listener) {
    listeners.add(listener);
  }

  /** Whether {@code peer} is a new leaf, or a new incarnation or address of a known leaf. */
  boolean wants(Peer peer) {
    Optional<Peer> known = leaves.find(peer.id());
    return known.isPresent() ? !known.get().equals(peer) : leaves.wants(peer);
  }

  boolean isSelf(Peer peer) {
    return leaves.self().id().equals(peer.id());
  }

  /** Returns the leaves on either side of a leaf; empty for other peers. */
  List<Peer> neighboursOf(Peer peer) {
    return isLeaf(peer) ? leaves.neighboursOf(peer.id()) : List.of();
  }

  /** Whether exactly this peer is a leaf. The node itself is not. */
  boolean isLeaf(Peer peer) {
    return !isSelf(peer) && leaves.find(peer.id()).filter(peer::equals).isPresent();
  }

  /** Adds a live peer if it is near enough; returns whether the leaf set changed. */
  boolean admit(Peer peer) {
    if (isSelf(peer) || !wants(peer)) {
      return false;
    }
    Optional<Peer> previous =
        leaves.find(peer.id()).filter(old -> old.incarnation() != peer.incarnation());
    boolean moved = leaves.contains(peer.id()) && previous.isEmpty();
    change(leaves.with(peer));
    previous.ifPresent(old -> each(listener -> listener.departed(old, false)));
    if (!moved) {
      each(listener -> listener.arrived(peer));
    }
    return true;
  }

  void drop(Peer peer, boolean active) {
    change(leaves.without(peer.id()));
    boolean inherited = takeover.inherits(peer, leaves, world.now()) && active;
    each(listener -> listener.departed(peer, inherited));
    for (Peer other : takeover.claim(leaves, world.now())) {
      each(listener -> listener.departed(other, active));
    }
  }

  /** Drops all leaves after a failed join. */
  void forget() {
    change(leaves.aloneFor(leaves.self()));
  }

  private void change(LeafSet after) {
    LeafSet before = leaves;
    leaves = after;
    each(listener -> listener.leafSetChanged(before, after));
  }

  /** Calls every listener. A listener added meanwhile receives the next upcall. */
  void each(Consumer<RingListener> upcall) {
    List.copyOf(listeners).forEach(upcall);
  }
}
