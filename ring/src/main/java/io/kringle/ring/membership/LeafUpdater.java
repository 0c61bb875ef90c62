package io.kringle.ring.membership;

import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.util.List;

/**
 * Adds and drops leaves as peers show that they are alive, leave or die, and tells the neighbours.
 */
final class LeafUpdater {
  private final World world;
  private final LeafTraffic traffic;
  private final FailedPeers failedPeers;
  private final LiveLeafSet leafSet;
  private final Probes probes;
  private final Gossip gossip;
  private final JoinHandler admission;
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
      JoinHandler admission,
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
    this.admission = admission;
    this.partitionSearch = partitionSearch;
    this.returnAnnouncer = returnAnnouncer;
    this.remembered = remembered;
    this.membership = membership;
    this.reporter = reporter;
  }

  /**
   * A probe from a peer. It shows that the peer is alive, so an active node takes it for an answer
   * to its own probe. A joining node does so only if the peer names it among its leaves: otherwise
   * the joining node would be active before that peer has told others of it.
   */
  void asked(Peer from, RingMessage.Probe probe) {
    if (membership.isActive() || probe.leaves().contains(leafSet.leaves().self())) {
      probes.answered(from);
    }
    spokeUp(from, probe.active(), probe.active(), probe.leaves());
  }

  /** The reply to a probe: the peer knows this node. */
  void answered(Peer from, RingMessage.ProbeReply reply) {
    probes.answered(from);
    spokeUp(from, reply.active(), true, reply.leaves());
  }

  /**
   * The peer is alive. {@code untold} says that its other leaves may not know it: if it lies
   * between leaves of this node, those are told of it; if it lies beyond them, it only replaces a
   * leaf that died.
   */
  private void spokeUp(Peer from, boolean active, boolean untold, List<Peer> leaves) {
    traffic.heard(from);
    failedPeers.lives(from);
    remembered.reached(from);
    returnAnnouncer.heard(from);
    admission.lives(from);
    leafSet.each(listener -> listener.met(from));
    boolean isActive = membership.isActive();
    boolean between = leafSet.leaves().covers(from.id());
    boolean isLeafAlready = leafSet.leaves().contains(from.id());
    boolean admitted = leafSet.admit(from);
    if (admitted && between && untold && isActive) {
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

  /** A heartbeat from the successor, or from a node that takes this one for its predecessor. */
  void heartBeat(Peer from, RingMessage.Heartbeat beat) {
    traffic.heard(from);
    failedPeers.lives(from);
    returnAnnouncer.heard(from);
    gossip.agree(from, beat.shared());
  }

  /** A leaf has left the ring. */
  void left(Peer from, RingMessage.Leaving leaving) {
    probes.end(from);
    if (leafSet.isLeaf(from)) {
      reporter.left(from);
    }
    bury(from);
    if (leaving.forGood()) {
      remembered.forget(from);
    }
    gossip.consider(leaving.leaves());
  }

  /** A peer did not answer any probe; {@code alive} says that it was heard from otherwise. */
  void unanswered(Peer peer, boolean alive, String reason) {
    if (alive) {
      admission.lives(peer);
    } else {
      boolean neighbour =
          peer.equals(leafSet.leaves().successor()) || peer.equals(leafSet.leaves().predecessor());
      remembered.failed(peer.endpoint());
      boolean leaf = leafSet.isLeaf(peer);
      if (leaf && membership.isActive()) {
        reporter.died(peer, reason);
      }
      bury(peer);
      if (leaf) {
        returnAnnouncer.lost(peer);
      }
      if (neighbour) {
        announceGap();
      }
    }
  }

  /**
   * Tells the leaves that this node's neighbour is dead, and the dead peers beyond it: a node that
   * had found those dead before did not announce it, as it still had a live neighbour in between.
   */
  private void announceGap() {
    List<Peer> dead =
        failedPeers.between(
            leafSet.leaves().predecessor().id().next(), leafSet.leaves().successor().id());
    leafSet.leaves().peers().forEach(leaf -> traffic.send(leaf, new RingMessage.Failed(dead)));
  }

  /** Drops a peer until it shows again that it is alive. */
  private void bury(Peer peer) {
    failedPeers.add(peer, world.now());
    if (leafSet.isLeaf(peer)) {
      LeafSet before = leafSet.leaves();
      leafSet.drop(peer, membership.isActive());
      gossip.repair(before, peer);
      partitionSearch.lost();
    }
    leafSet.each(listener -> listener.lost(peer));
    membership.ringId().ifPresent(id -> admission.died(peer, id));
  }
}
