package io.kringle.ring.membership;

import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.function.Consumer;

/** Keeps this node's list of ring neighbours up to date when other nodes join, leave or die. */
final class LeafUpdater {
  private final MembershipContext node;
  private final RingMaintenance maintenance;
  private final Gossip gossip;
  private final JoinHandler joinHandler;
  private final RingMembership membership;

  LeafUpdater(
      MembershipContext node,
      RingMaintenance maintenance,
      JoinHandler joinHandler,
      RingMembership membership) {
    this.node = node;
    this.maintenance = maintenance;
    this.gossip = maintenance.gossip;
    this.joinHandler = joinHandler;
    this.membership = membership;
    node.zones.heard(node.self, node.config.zone(), node.leaves());
  }

  /** Handles a message while this node is a member, or is announcing itself. */
  void received(Peer from, RingMessage message) {
    if (message instanceof RingMessage.JoinRequest request) {
      whenActive(request.joiner(), ringId -> joinHandler.handle(request, ringId));
    } else if (message instanceof RingMessage.JoinReply reply) {
      onJoinReply(from, reply);
    } else if (message instanceof RingMessage.Probe probe) {
      onProbe(from, probe);
    } else if (message instanceof RingMessage.ProbeReply reply) {
      onProbeReply(from, reply);
    } else if (message instanceof RingMessage.Heartbeat beat) {
      onHeartbeat(from, beat);
    } else if (message instanceof RingMessage.Failed failed) {
      failed.peers().stream().filter(node.leafSet::isLeaf).forEach(node.probes::beginConfirming);
    } else if (message instanceof RingMessage.Suspected doubted
        && node.leafSet.isLeaf(doubted.peer())) {
      node.probes.begin(doubted.peer());
    } else if (message instanceof RingMessage.Leaving leaving) {
      left(from, leaving);
    }
    // The other messages are late replies to a join or a partition search, or concern clients.
  }

  /** Serves a request with the id of the ring, or refuses it while this node is joining. */
  void whenActive(Peer sender, Consumer<Id> serve) {
    if (membership.isActive()) {
      serve.accept(membership.ringId().orElseThrow());
    } else {
      joinHandler.refuse(sender, node.self + " is still joining the ring");
    }
  }

  private void onJoinReply(Peer from, RingMessage.JoinReply reply) {
    if (membership.isOurs(reply)) {
      boolean news = gossip.consider(List.of(from));
      news |= gossip.consider(reply.leaves());
      maintenance.partitionSearch.answered(news);
    }
  }

  /**
   * Handles a probe. An active node also counts it as the reply to its own probe. A joining node
   * does so only if the peer lists it as a leaf; otherwise it would become active before that peer
   * has announced it.
   */
  private void onProbe(Peer from, RingMessage.Probe probe) {
    node.zones.heard(from, probe.zone(), node.leaves());
    if (membership.isActive() || probe.leaves().contains(node.self)) {
      node.probes.answered(from);
    }
    markAlive(from, probe.active(), probe.active(), probe.leaves());
    node.traffic.send(
        from,
        new RingMessage.ProbeReply(
            membership.isActive(), node.leaves().peers(), node.config.zone()));
  }

  /** Handles a probe reply, which shows that the peer knows this node. */
  private void onProbeReply(Peer from, RingMessage.ProbeReply reply) {
    node.zones.heard(from, reply.zone(), node.leaves());
    node.probes.answered(from);
    markAlive(from, reply.active(), true, reply.leaves());
  }

  /**
   * Records that a peer is alive. If it is {@code unannounced} and lies between this node's leaves,
   * they are notified; a peer beyond them only replaces a dead leaf.
   */
  private void markAlive(Peer from, boolean active, boolean unannounced, List<Peer> leaves) {
    node.traffic.heard(from);
    node.failedPeers.onAlive(from);
    node.remembered.reached(from);
    maintenance.returnAnnouncer.heard(from);
    joinHandler.onAlive(from);
    node.leafSet.each(listener -> listener.met(from));
    boolean isActive = membership.isActive();
    boolean between = node.leaves().covers(from.id());
    boolean isLeafAlready = node.leaves().contains(from.id());
    boolean admitted = node.leafSet.admit(from);
    if (admitted && between && unannounced && isActive) {
      gossip.spread();
    }
    if (admitted && !isLeafAlready && isActive) {
      node.reporter.arrived(from, between);
    }
    gossip.consider(leaves);
    if (active) {
      gossip.compare(from, leaves);
    }
  }

  /** Handles a heartbeat from a node that considers this node its predecessor. */
  private void onHeartbeat(Peer from, RingMessage.Heartbeat beat) {
    node.traffic.heard(from);
    node.failedPeers.onAlive(from);
    maintenance.returnAnnouncer.heard(from);
    gossip.agree(from, beat.shared());
  }

  private void left(Peer from, RingMessage.Leaving leaving) {
    node.probes.end(from);
    if (node.leafSet.isLeaf(from)) {
      node.reporter.left(from);
    }
    markDead(from);
    if (leaving.permanent()) {
      node.remembered.forget(from);
    }
    gossip.consider(leaving.leaves());
  }

  /** Handles a peer that answered no probe; {@code alive} if another message came from it. */
  void unanswered(Peer peer, boolean alive, String reason) {
    if (alive) {
      joinHandler.onAlive(peer);
    } else {
      boolean neighbour =
          peer.equals(node.leaves().successor()) || peer.equals(node.leaves().predecessor());
      node.remembered.failed(peer.endpoint());
      boolean leaf = node.leafSet.isLeaf(peer);
      if (leaf && membership.isActive()) {
        node.reporter.died(peer, reason);
      }
      markDead(peer);
      if (leaf) {
        maintenance.returnAnnouncer.lost(peer);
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
        node.failedPeers.between(
            node.leaves().predecessor().id().next(), node.leaves().successor().id());
    node.leaves().peers().forEach(leaf -> node.traffic.send(leaf, new RingMessage.Failed(dead)));
  }

  /** Drops a peer until it shows again that it is alive. */
  private void markDead(Peer peer) {
    node.failedPeers.add(peer, node.world.now());
    if (node.leafSet.isLeaf(peer)) {
      LeafSet before = node.leaves();
      node.leafSet.drop(peer, membership.isActive());
      gossip.repair(before, peer);
      maintenance.partitionSearch.lost();
    }
    node.leafSet.each(listener -> listener.lost(peer));
    membership.ringId().ifPresent(id -> joinHandler.onDead(peer, id));
  }
}
