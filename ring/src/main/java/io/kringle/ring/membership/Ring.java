package io.kringle.ring.membership;

import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.OtherRing;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.SubnetCounter;
import io.kringle.ring.World;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The membership protocol of a node: joining, tracking neighbours and detecting their failure.
 * Follows the consistent join of MSPastry (Castro, Costa, Rowstron 2004, section 3.1). Not
 * thread-safe.
 *
 * <p>A node enters a ring once, by {@link #create}, {@link #join} or {@link #resume}. A node that
 * has lost all its neighbours stays active, and keeps searching for them.
 */
public final class Ring implements Membership {
  private final MembershipContext node;
  private final JoinHandler joinHandler;
  private final RingMaintenance maintenance;
  private final RingMembership membership;
  private final LeafUpdater updater;

  /** Creates a node outside any ring. Updates {@code remembered}, the peers of earlier runs. */
  public Ring(World world, RingConfig config, Peer self, RememberedPeers remembered) {
    this(world, config, self, remembered, SubnetCounter.UNLIMITED);
  }

  /**
   * Creates a node for a public ring.
   *
   * @param maxLeavesPerSubnet at least 2, and equal on all nodes of the ring
   */
  public Ring(
      World world,
      RingConfig config,
      Peer self,
      RememberedPeers remembered,
      int maxLeavesPerSubnet) {
    LeafSet alone = LeafSet.alone(self, config.leafSetSize(), maxLeavesPerSubnet);
    node = new MembershipContext(world, config, alone, remembered, this::probe, this::unanswered);
    joinHandler = new JoinHandler(node);
    maintenance = new RingMaintenance(node, joinHandler);
    membership = new RingMembership(node, maintenance, joinHandler);
    updater = new LeafUpdater(node, maintenance, joinHandler, membership);
  }

  private RingMessage.Probe probe() {
    return new RingMessage.Probe(isActive(), leafSet().peers(), node.config.zone());
  }

  /** Creates a ring with only this node, which is active on return. */
  public void create(Id newRingId) {
    create(newRingId, List.of());
  }

  /**
   * Creates a ring with only this node, because no seed responded. The node keeps contacting the
   * seeds, and calls {@link RingListener#anotherRing} if one turns up in a ring of its own.
   */
  public void create(Id newRingId, List<Endpoint> seeds) {
    membership.create(newRingId, seeds);
  }

  /**
   * Joins a ring for the first time.
   *
   * @param seeds tried one at a time, in random order, repeatedly
   * @param done receives the ring id once the node is active, or a failure that names the seeds and
   *     the last reason
   */
  @Override
  public void join(List<Endpoint> seeds, Consumer<Result<Id>> done) {
    membership.join(seeds, Optional.empty(), done);
  }

  /**
   * Joins a ring for the first time, or creates it with other nodes that have the same seeds. If no
   * ring exists, the seeds wait until enough of them are up, and the one with the lowest id creates
   * it. That takes at least 1.5 s, in which the members of an existing ring can call.
   *
   * @param newRingId the ring id if this node creates the ring
   * @param seeds this node creates a ring only if one of them stands for its own address
   * @param expected the number of nodes that must be up, including this one. Fewer than twice as
   *     many nodes never create two rings
   * @param done as for {@link #join}
   */
  public void found(Id newRingId, List<Endpoint> seeds, int expected, Consumer<Result<Id>> done) {
    membership.found(newRingId, seeds, expected, Optional.empty(), done);
  }

  /**
   * Asks the ring of the seeds for an id, without joining. It waits and fails like {@link #found},
   * or like {@link #join} if {@code expected} is 0.
   *
   * @param done receives the assigned id. That is the present id if the ring assigns none, or if
   *     this node is to create the ring
   */
  public void requestId(List<Endpoint> seeds, int expected, Consumer<Result<Id>> done) {
    membership.requestId(seeds, expected, done);
  }

  /** Like {@link #requestId}, but asks the seeds only once, and fails within two seconds. */
  public void requestIdOnce(List<Endpoint> seeds, Consumer<Result<Id>> done) {
    membership.requestIdOnce(seeds, done);
  }

  /**
   * Rejoins the ring that this node's data belongs to. If no node responds, this node serves alone
   * and keeps searching.
   *
   * @param seeds tried in addition to the remembered peers
   * @param done receives the ring id once the node is active, or the reason of a refusal
   */
  @Override
  public void resume(Id knownRingId, List<Endpoint> seeds, Consumer<Result<Id>> done) {
    membership.resume(knownRingId, seeds, done);
  }

  /**
   * Leaves the ring and notifies the leaves. Afterwards nothing is sent or received, and a pending
   * join fails.
   *
   * @param whenDone called after the last messages have had time to be sent
   */
  @Override
  public void leave(Runnable whenDone) {
    membership.leave(false, whenDone);
  }

  /** Like {@link #leave}, and the other nodes forget this node. */
  public void leavePermanently(Runnable whenDone) {
    membership.leave(true, whenDone);
  }

  /** Handles a message from a member of this ring, or from a joining node. */
  @Override
  public void received(Peer from, RingMessage message) {
    if (membership.hasLeft() || isFromDuplicate(from, message)) {
      return;
    }
    if (from.isClient()) {
      receivedFromClient(from, message);
      return;
    }
    if (membership.isMember()) {
      updater.received(from, message);
    } else {
      membership.receivedOutside(from, message);
    }
    membership.settle();
  }

  /** Whether to ignore a sender with this node's id. Only join requests and refusals are exempt. */
  private boolean isFromDuplicate(Peer from, RingMessage message) {
    boolean aboutJoining =
        message instanceof RingMessage.JoinRequest || message instanceof RingMessage.JoinRefused;
    return from.id().equals(node.self.id()) && !aboutJoining;
  }

  private void receivedFromClient(Peer client, RingMessage message) {
    if (message instanceof RingMessage.LeavesRequest request) {
      updater.whenActive(client, known -> joinHandler.answer(client, request, known));
    } else if (message instanceof RingMessage.Suspected doubted
        && node.leafSet.isLeaf(doubted.peer())) {
      suspect(doubted.peer());
    }
  }

  private void unanswered(Peer peer, boolean alive, String reason) {
    updater.unanswered(peer, alive, reason);
    membership.settle();
  }

  @Override
  public void unreachable(Peer peer, String reason) {
    if (membership.isMember()) {
      if (node.probes.isInFlight(peer)) {
        node.probes.unreachable(peer, reason);
      } else if (node.leafSet.isLeaf(peer)) {
        node.probes.beginConfirming(peer);
      }
    }
  }

  @Override
  public void contactFailed(Endpoint endpoint, String reason) {
    membership.seeking().ifPresent(attempt -> attempt.search.refused(endpoint, reason));
    searchFailed(endpoint);
  }

  @Override
  public void contactIsSelf(Endpoint endpoint) {
    node.contacts.addAlias(endpoint);
    membership.seeking().ifPresent(attempt -> attempt.contactIsSelf(endpoint));
    searchFailed(endpoint);
  }

  @Override
  public void dialBackFailed(Endpoint endpoint, boolean certain, String reason) {
    membership.seeking().ifPresent(attempt -> attempt.dialBackFailed(endpoint, certain, reason));
    searchFailed(endpoint);
  }

  /**
   * A permanent refusal by a seed is a configuration error, and ends the join. Any other node may
   * simply have taken over the address of a remembered peer.
   */
  @Override
  public void contactRefused(Endpoint endpoint, String reason) {
    refused(endpoint, Optional.empty(), reason);
  }

  @Override
  public void otherRing(Endpoint endpoint, OtherRing ring, String reason) {
    refused(endpoint, Optional.of(ring), reason);
  }

  @Override
  public void claimed(Endpoint member, String reason) {
    if (isActive()) {
      maintenance.otherRings.claimedBy(member, reason);
      node.leafSet.each(listener -> listener.claimed(member, reason));
    }
  }

  private void searchFailed(Endpoint endpoint) {
    maintenance.otherRings.forget(endpoint);
    if (isActive() && !maintenance.seedWatch.isProbing(endpoint)) {
      maintenance.partitionSearch.failed(endpoint);
    }
  }

  private void refused(Endpoint endpoint, Optional<OtherRing> ring, String reason) {
    Optional<JoinAttempt> attempt = membership.seeking();
    if (attempt.isPresent() && attempt.get().contactRefused(endpoint, ring.isPresent(), reason)) {
      return;
    }
    maintenance.seedWatch.answered(endpoint);
    contactFailed(endpoint, reason);
    if (node.contacts.seeds.contains(endpoint)) {
      maintenance.otherRings.saw(endpoint, ring.isPresent(), reason);
      if (isActive()) {
        node.leafSet.each(listener -> listener.anotherRing(endpoint, ring, reason));
      }
    }
  }

  /**
   * Returns the leaves that were found dead within the last five minutes, unless they have returned
   * or another node has taken their address.
   */
  public List<Peer> recentlyDead() {
    return node.reporter.recentlyDead();
  }

  /** Describes each seed that belongs to another ring, in one line. */
  public List<String> otherRings() {
    return maintenance.otherRings.lines(/* isOtherRing= */ true);
  }

  /** Describes each seed that refuses this node without naming another ring, in one line. */
  public List<String> refusingSeeds() {
    return maintenance.otherRings.lines(/* isOtherRing= */ false);
  }

  /** Describes the latest claim of another ring to this node's address, if it is recent. */
  public Optional<String> claim() {
    return maintenance.otherRings.claim();
  }

  /**
   * Handles another live process with this node's identity. A joining node gives up. A node without
   * leaves notifies its listeners, and must stop. A node with leaves continues: the ring knows this
   * process, and refuses the other.
   */
  @Override
  public void duplicateDetected(String reason) {
    membership.duplicateDetected(reason);
    if (isActive() && leafSet().peers().isEmpty()) {
      node.leafSet.each(listener -> listener.duplicateDetected(reason));
    }
  }

  /** Installs a faster route for join requests than along the leaves. */
  public void nextHopFinder(NextHopFinder better) {
    joinHandler.nextHopFinder = better;
  }

  @Override
  public Optional<Id> ringId() {
    return membership.ringId();
  }

  @Override
  public Peer self() {
    return node.self;
  }

  @Override
  public boolean isActive() {
    return membership.isActive();
  }

  @Override
  public LeafSet leafSet() {
    return node.leafSet.leaves();
  }

  @Override
  public Optional<Peer> find(Id id) {
    return leafSet().find(id).or(() -> node.remembered.find(id));
  }

  @Override
  public boolean isFailed(Id peer) {
    return node.failedPeers.containsId(peer) && !leafSet().contains(peer);
  }

  /** In a public ring, an attacker who declared a zone of its own would attract replicas. */
  @Override
  public String zoneOf(Peer peer) {
    return leafSet().isLimited() ? "" : node.zones.of(peer);
  }

  @Override
  public void suspect(Peer peer) {
    boolean unseen = !node.failedPeers.contains(peer) && !node.probes.isInFlight(peer);
    if (membership.isMember() && unseen && !node.leafSet.isSelf(peer) && isBetweenMembers(peer)) {
      node.probes.begin(peer);
      node.leafSet
          .neighboursOf(peer)
          .forEach(leaf -> node.traffic.send(leaf, new RingMessage.Suspected(peer)));
    }
  }

  @Override
  public List<Endpoint> contactPoints() {
    return node.contacts.all();
  }

  @Override
  public void discovered(List<Peer> peers) {
    if (isActive()) {
      maintenance.gossip.consider(peers);
    }
  }

  @Override
  public void listen(RingListener listener) {
    node.leafSet.listen(listener);
  }

  @Override
  public int probing() {
    return node.probes.size();
  }

  @Override
  public int failed() {
    return node.failedPeers.size();
  }

  /**
   * Throws an {@link IllegalStateException} if an invariant is violated. Holds after every step.
   */
  @Override
  public void checkInvariants() {
    node.probes.checkInvariants(node.self);
    for (Peer leaf : leafSet().peers()) {
      if (leaf.id().equals(node.self.id())) {
        throw new IllegalStateException(node.self + " lists itself as a neighbour");
      }
      if (node.failedPeers.contains(leaf)) {
        throw new IllegalStateException(
            node.self + " lists the dead node " + leaf + " as a neighbour");
      }
    }
    maintenance.gapSearch.checkInvariants();
    membership.checkInvariants();
  }
}
