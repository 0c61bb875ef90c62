package io.kringle.ring.membership;

import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.util.List;

/** Keeps this node's list of ring neighbours up to date when other nodes join, leave or die. */
final class LeafUpdater {
  private final World world;
  private final LeafTraffic traffic;
  private final FailedPeers failedPeers;
  private final LiveLeafSet leafSet;
  private final Probes probes;
  private final Gossip gossip;
  private final JoinHandler joinHandler;
  private final PartitionSearch partitionSearch;
  private final ReturnAnnouncer returnAnnouncer;
  private final RememberedPeers remembered;
  private final RingMembership membership;
  private final LeafReporter reporter;

  LeafUpdater(
      World world,
      LeafTraffic traffic,
      FailedPeers failedPeers,
      LiveLeafSet leafSet,
      Probes probes,
      Gossip gossip,
      JoinHandler joinHandler,
      PartitionSearch partitionSearch,
      ReturnAnnouncer returnAnnouncer,
      RememberedPeers remembered,
      RingMembership membership,
      LeafReporter reporter) {
    this.world = world;
    this.traffic = traffic;
    this.failedPeers = failedPeers;
    this.leafSet = leafSet;
    this.probes = probes;
    this.gossip = gossip;
    this.joinHandler = joinHandler;
    this.partitionSearch = partitionSearch;
    this.returnAnnouncer = returnAnnouncer;
    this.remembered = remembered;
    this.membership = membership;
    this.reporter = reporter;
  }

  /**
   * Handles a probe. An active node also counts it as the reply to its own probe. A joining node
   * does so only if the peer lists it as a leaf; otherwise it would become active before that peer
   * has announced it.
   */
  void onProbe(Peer from, RingMessage.Probe probe) {
    if (membership.isActive() || probe.leaves().contains(leafSet.leaves().self())) {
      probes.answered(from);
    }
    markAlive(from, probe.active(), probe.active(), probe.leaves());
  }

  /** Handles a probe reply, which shows that the peer knows this node. */
  void onProbeReply(Peer from, RingMessage.ProbeReply reply) {
    probes.answered(from);
    markAlive(from, reply.active(), true, reply.leaves());
  }

  /**
   * Records that a peer is alive. If it is {@code unannounced} and lies between this node's leaves,
   * they are notified; a peer beyond them only replaces a dead leaf.
   */
  private void markAlive(Peer from, boolean active, boolean unannounced, List<Peer> leaves) {
    traffic.heard(from);
    failedPeers.onAlive(from);
    remembered.reached(from);
    returnAnnouncer.heard(from);
    joinHandler.onAlive(from);
    leafSet.each(listener -> listener.met(from));
    boolean isActive = membership.isActive();
    boolean between = leafSet.leaves().covers(from.id());
    boolean isLeafAlready = leafSet.leaves().contains(from.id());
    boolean admitted = leafSet.admit(from);
    if (admitted && between && unannounced && isActive) {
      gossip.spread();
    }
    if (admitted && !isLeafAlready && isActive) {
      reporter.arrived(from, between);
    }
    gossip.consider(leaves);
    if (active) {
      gossip.compare(from, leaves);
    }
  }

  /** Handles a heartbeat from a node that considers this node its predecessor. */
  void onHeartbeat(Peer from, RingMessage.Heartbeat beat) {
    traffic.heard(from);
    failedPeers.onAlive(from);
    returnAnnouncer.heard(from);
    gossip.agree(from, beat.shared());
  }

  void left(Peer from, RingMessage.Leaving leaving) {
    probes.end(from);
    if (leafSet.isLeaf(from)) {
      reporter.left(from);
    }
    markDead(from);
    if (leaving.permanent()) {
      remembered.forget(from);
    }
    gossip.consider(leaving.leaves());
  }

  /** Handles a peer that answered no probe; {@code alive} if another message came from it. */
  void unanswered(Peer peer, boolean alive, String reason) {
    if (alive) {
      joinHandler.onAlive(peer);
    } else {
      boolean neighbour =
          peer.equals(leafSet.leaves().successor()) || peer.equals(leafSet.leaves().predecessor());
      remembered.failed(peer.endpoint());
      boolean leaf = leafSet.isLeaf(peer);
      if (leaf && membership.isActive()) {
        reporter.died(peer, reason);
      }
      markDead(peer);
      if (leaf) {
        returnAnnouncer.lost(peer);
      }
      if (neighbour) {
        announceGap();
      }
    }
  }

  /**
   * Announces a dead neighbour to the leaves, and the dead peers beyond it. This node did not
   * announce those earlier, while a live neighbour lay in between.
   */
  private void announceGap() {
    List<Peer> dead =
        failedPeers.between(
            leafSet.leaves().predecessor().id().next(), leafSet.leaves().successor().id());
    leafSet.leaves().peers().forEach(leaf -> traffic.send(leaf, new RingMessage.Failed(dead)));
  }

  /** Drops a peer until it shows again that it is alive. */
  private void markDead(Peer peer) {
    failedPeers.add(peer, world.now());
    if (leafSet.isLeaf(peer)) {
      LeafSet before = leafSet.leaves();
      leafSet.drop(peer, membership.isActive());
      gossip.repair(before, peer);
      partitionSearch.lost();
    }
    leafSet.each(listener -> listener.lost(peer));
    membership.ringId().ifPresent(id -> joinHandler.onDead(peer, id));
  }
}
