package io.kringle.ring.membership;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.OtherRing;
import io.kringle.ring.Peer;
import io.kringle.ring.Result;
import io.kringle.ring.RingListener;
import io.kringle.ring.RingView;
import io.kringle.ring.SubnetCounter;
import io.kringle.ring.World;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A node's place in the ring: how it joins, which nodes are its neighbours, and how it notices that
 * one has failed. After the consistent join of MSPastry (Castro, Costa, Rowstron 2004, section
 * 3.1). It is entered by one step at a time.
 *
 * <p>A node starts outside, and enters once: by {@link #create}, {@link #join} or {@link #resume}.
 * A node that has lost all its neighbours stays active, and goes on looking for them.
 */
public final class Ring implements RingView {
  private final Peer self;
  private final RememberedPeers remembered;
  private final LeafTraffic traffic;
  private final FailedPeers failedPeers;
  private final LiveLeafSet leafSet;
  private final Probes probes;
  private final Gossip gossip;
  private final JoinHandler admission;
  private final GapSearch gapSearch;
  private final PartitionSearch partitionSearch;
  private final RingMembership membership;
  private final LeafUpdater updater;
  private final OtherRings otherRings;
  private final LeafReporter reporter;

  /**
   * A node outside any ring.
   *
   * @param remembered peers known from earlier lives of the node; kept up to date from now on
   */
  public Ring(World world, RingConfig config, Peer self, RememberedPeers remembered) {
    this(world, config, self, remembered, SubnetCounter.ANY_NUMBER);
  }

  /**
   * The same in a ring that any machine may join.
   *
   * @param leavesOfANetwork how many of its neighbours may come from one {@link
   *     io.kringle.ring.Subnet}, at least 2; the same at all nodes of a ring
   */
  public Ring(
      World world, RingConfig config, Peer self, RememberedPeers remembered, int leavesOfANetwork) {
    this.self = self;
    this.remembered = remembered;
    traffic = new LeafTraffic(world);
    failedPeers = new FailedPeers(config.probe().rememberDead());
    leafSet =
        new LiveLeafSet(world, config, LeafSet.alone(self, config.leafSetSize(), leavesOfANetwork));
    probes = new Probes(world, config, traffic, this::probe, this::unanswered);
    gossip = new Gossip(world, config, traffic, probes, leafSet, failedPeers);
    FailureDetector detector =
        new FailureDetector(world, config, traffic, probes, leafSet, failedPeers);
    admission = new JoinHandler(self, traffic, probes, leafSet);
    gapSearch = new GapSearch(world, leafSet, probes, remembered, admission::pathfinder);
    reporter = new LeafReporter(world);
    RingMessage.JoinRequest request = RingMessage.JoinRequest.of(self);
    partitionSearch = new PartitionSearch(world, config, request, leafSet, remembered);
    ReturnAnnouncer returnAnnouncer =
        new ReturnAnnouncer(world, config, traffic, leafSet, this::probe);
    membership =
        new RingMembership(
            world,
            config,
            self,
            remembered,
            traffic,
            leafSet,
            probes,
            gossip,
            admission,
            new RingMaintenance(
                world, detector, gossip, gapSearch, partitionSearch, remembered, returnAnnouncer),
            reporter);
    otherRings = new OtherRings(world);
    leafSet.listen(otherRings);
    updater =
        new LeafUpdater(
            world,
            traffic,
            failedPeers,
            leafSet,
            probes,
            gossip,
            admission,
            partitionSearch,
            returnAnnouncer,
            remembered,
            membership,
            reporter);
  }

  private RingMessage.Probe probe() {
    return new RingMessage.Probe(isActive(), leafSet().peers());
  }

  // Entering and leaving.

  /** Starts a ring of this one node. It is active when this returns. */
  public void create(Id newRingId) {
    create(newRingId, List.of());
  }

  /**
   * Starts a ring, of this node alone; it is active when this returns.
   *
   * @param seeds nodes that it was meant to join, if it starts a ring for want of them: it goes on
   *     asking for them, and {@link RingListener#anotherRing} is told when one of them turns up in
   *     a ring of its own
   */
  public void create(Id newRingId, List<Endpoint> seeds) {
    membership.create(newRingId, seeds);
  }

  /**
   * Enters a ring for the first time.
   *
   * @param seeds nodes to ask for the way, asked one after the other in random order, again and
   *     again
   * @param done the id of the ring, once the node is active; or a failure that names the seeds and
   *     the last reason
   */
  public void join(List<Endpoint> seeds, Consumer<Result<Id>> done) {
    membership.join(seeds, done);
  }

  /**
   * Enters a ring for the first time, or starts it together with others: while there is no ring at
   * the seeds, the nodes at these addresses wait until enough do, and the one with the lowest id
   * starts the ring that the others join. For nodes that are all started with the same seeds.
   *
   * @param newRingId the id of the ring, should this node start it
   * @param seeds nodes to ask for the way; this node starts a ring only if its own address is among
   *     them
   * @param expected how many of them have to wait, this one included; more than half of the seeds
   * @param done as for {@link #join}
   */
  public void found(Id newRingId, List<Endpoint> seeds, int expected, Consumer<Result<Id>> done) {
    membership.found(newRingId, seeds, expected, done);
  }

  /**
   * Enters the ring that this node was part of before; if no node answers, it serves alone, and
   * goes on looking.
   *
   * @param knownRingId the ring that its data belongs to
   * @param seeds nodes to ask besides those that are remembered
   * @param done the id of the ring, once the node is active; or why the others refuse it
   */
  public void resume(Id knownRingId, List<Endpoint> seeds, Consumer<Result<Id>> done) {
    membership.resume(knownRingId, seeds, done);
  }

  /**
   * Leaves the ring, and tells the leaves. From then on nothing is sent or received, except that a
   * pending join fails.
   *
   * @param whenDone called when the last messages have had the time to be sent
   */
  public void leave(Runnable whenDone) {
    membership.leave(false, whenDone);
  }

  /** The same for a node that will not come back: the other nodes forget it. */
  public void leaveForGood(Runnable whenDone) {
    membership.leave(true, whenDone);
  }

  // What the world tells.

  /** A message from a peer that belongs to this ring, or is joining it. */
  public void received(Peer from, RingMessage message) {
    if (membership.hasLeft() || isFromADouble(from, message)) {
      return;
    }
    if (membership.isMember()) {
      receivedInside(from, message);
    } else {
      membership.receivedOutside(from, message);
    }
    membership.settle();
  }

  /** Whether the sender has this node's id. Only refusals to join pass between two such nodes. */
  private boolean isFromADouble(Peer from, RingMessage message) {
    boolean aboutJoining =
        message instanceof RingMessage.JoinRequest || message instanceof RingMessage.JoinRefused;
    return from.id().equals(self.id()) && !aboutJoining;
  }

  private void receivedInside(Peer from, RingMessage message) {
    if (message instanceof RingMessage.JoinRequest request) {
      joinRequested(request);
    } else if (message instanceof RingMessage.JoinReply reply) {
      reunited(from, reply);
    } else if (message instanceof RingMessage.Probe probe) {
      updater.asked(from, probe);
      traffic.send(from, new RingMessage.ProbeReply(isActive(), leafSet().peers()));
    } else if (message instanceof RingMessage.ProbeReply reply) {
      updater.answered(from, reply);
    } else if (message instanceof RingMessage.Heartbeat beat) {
      updater.heartBeat(from, beat);
    } else if (message instanceof RingMessage.Failed failed) {
      failed.peers().stream().filter(leafSet::isLeaf).forEach(probes::beginDoubting);
    } else if (message instanceof RingMessage.Doubted doubted) {
      doubted(doubted.peer());
    } else if (message instanceof RingMessage.Leaving leaving) {
      updater.left(from, leaving);
    } else if (!(message instanceof RingMessage.JoinRefused
        || message instanceof RingMessage.Expecting)) {
      // A refusal that comes late, or answers a look around, changes nothing.
      throw new IllegalStateException("no case for " + message);
    }
  }

  private void doubted(Peer peer) {
    if (leafSet.isLeaf(peer)) {
      probes.begin(peer);
    }
  }

  private void joinRequested(RingMessage.JoinRequest request) {
    Optional<Id> ringId = membership.ringId();
    if (isActive() && ringId.isPresent()) {
      admission.handle(request, ringId.get());
    } else {
      admission.refuse(request.joiner(), "not yet: " + self + " is still announcing itself");
    }
  }

  private void reunited(Peer from, RingMessage.JoinReply reply) {
    if (!membership.isOurs(reply)) {
      return;
    }
    boolean news = gossip.consider(List.of(from));
    news |= gossip.consider(reply.leaves());
    partitionSearch.answered(news);
  }

  private void unanswered(Peer peer, boolean alive, String reason) {
    updater.unanswered(peer, alive, reason);
    membership.settle();
  }

  /** The connection to a peer was lost or refused. */
  public void unreachable(Peer peer, String reason) {
    if (membership.isMember()) {
      if (probes.isInFlight(peer)) {
        probes.unreachable(peer, reason);
      } else if (leafSet.isLeaf(peer)) {
        probes.beginDoubting(peer);
      }
    }
  }

  /** No node of this ring answers at this endpoint. */
  public void contactFailed(Endpoint endpoint, String reason) {
    membership.contactFailed(endpoint, reason);
    if (isActive()) {
      partitionSearch.failed(endpoint);
    }
  }

  /** This node itself listens at this endpoint, under a name that is not its own. */
  public void contactIsSelf(Endpoint endpoint) {
    membership.contactIsSelf(endpoint);
    if (isActive()) {
      partitionSearch.failed(endpoint);
    }
  }

  /** The node at this endpoint cannot reach this one at its advertised address. */
  public void cannotBeReached(Endpoint endpoint, boolean certain, String reason) {
    membership.cannotBeReached(endpoint, certain, reason);
    if (isActive()) {
      partitionSearch.failed(endpoint);
    }
  }

  /**
   * The node at this endpoint refuses this node for good. If it is a seed, the configuration is
   * wrong, and joining ends; any other node may have taken over the address of a remembered peer.
   */
  public void contactRefused(Endpoint endpoint, String reason) {
    refused(endpoint, Optional.empty(), reason);
  }

  /** The same, as the node belongs to another ring. */
  public void otherRing(Endpoint endpoint, OtherRing ring, String reason) {
    refused(endpoint, Optional.of(ring), reason);
  }

  private void refused(Endpoint endpoint, Optional<OtherRing> ring, String reason) {
    if (membership.contactRefused(endpoint, reason)) {
      return;
    }
    contactFailed(endpoint, reason);
    if (membership.isSeed(endpoint)) {
      otherRings.saw(endpoint, reason);
    }
    if (isActive() && membership.isSeed(endpoint)) {
      leafSet.each(listener -> listener.anotherRing(endpoint, ring, reason));
    }
  }

  /**
   * Returns the leaves that were found dead within the last five minutes, unless they have returned
   * or another node has taken their address.
   */
  public List<Peer> recentlyDead() {
    return reporter.recentlyDead();
  }

  /** The seeds that are of another ring than this node, one line each. */
  public List<String> otherRings() {
    return otherRings.lines();
  }

  /**
   * Another process with this node's id and incarnation is alive. If this node is joining, it gives
   * up. If it serves alone, its listeners are told, as it must end. If it has leaves, it goes on:
   * then the ring knows this process, and the other one will be refused.
   */
  public void isDouble(String reason) {
    membership.isDouble(reason);
    if (isActive() && leafSet().peers().isEmpty()) {
      leafSet.each(listener -> listener.isDouble(reason));
    }
  }

  /** Sets a way to forward join requests in fewer hops than along the leaves. */
  public void pathfinder(NextHopFinder better) {
    admission.pathfinder(better);
  }

  // What the layers above ask.

  /** The ring that this node is part of, or was and returns to; empty until it is known. */
  public Optional<Id> ringId() {
    return membership.ringId();
  }

  @Override
  public Peer self() {
    return self;
  }

  @Override
  public boolean isActive() {
    return membership.isActive();
  }

  @Override
  public LeafSet leafSet() {
    return leafSet.leaves();
  }

  @Override
  public Optional<Peer> find(Id id) {
    return leafSet().find(id).or(() -> remembered.find(id));
  }

  @Override
  public boolean isFailed(Id peer) {
    return failedPeers.find(peer).isPresent() && !leafSet().contains(peer);
  }

  @Override
  public void suspect(Peer peer) {
    boolean unseen = !failedPeers.contains(peer) && !probes.isInFlight(peer);
    if (membership.isMember() && unseen && !leafSet.isSelf(peer)) {
      probes.begin(peer);
      leafSet.besides(peer).forEach(leaf -> traffic.send(leaf, new RingMessage.Doubted(peer)));
    }
  }

  @Override
  public List<Endpoint> doors() {
    return membership.knownDoors();
  }

  @Override
  public void found(List<Peer> peers) {
    if (isActive()) {
      gossip.consider(peers);
    }
  }

  @Override
  public void listen(RingListener listener) {
    leafSet.listen(listener);
  }

  /** How many peers are being probed at the moment. */
  public int probing() {
    return probes.size();
  }

  /** How many peers are remembered as dead or gone. */
  public int failed() {
    return failedPeers.size();
  }

  /**
   * Checks what has to hold after every step.
   *
   * @throws IllegalStateException naming what is not
   */
  public void checkInvariants() {
    probes.checkInvariants(self);
    for (Peer leaf : leafSet().peers()) {
      if (leaf.id().equals(self.id())) {
        throw new IllegalStateException(self + " is its own leaf");
      }
      if (failedPeers.contains(leaf)) {
        throw new IllegalStateException(self + " has the dead " + leaf + " as a leaf");
      }
    }
    gapSearch.checkInvariants();
    membership.checkInvariants();
  }
}
