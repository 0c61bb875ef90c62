package io.kringle.ring.membership;

import io.kringle.common.Timer;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Exchanges neighbour lists (leaf sets) in liveness probes. Hearsay is never trusted: this node
 * probes each mentioned peer that would be a leaf, and each leaf that a peer should know but does
 * not.
 */
final class Gossip {
  /** Changes within this time are batched. */
  private static final Duration BATCH_DELAY = Duration.ofMillis(50);

  /** The maximum size of a leaf set, plus the sender. */
  private static final int MAX_PEERS = 65;

  private final MembershipContext node;

  /** Set while a change waits to be sent. */
  private Optional<Timer> gathering = Optional.empty();

  Gossip(MembershipContext node) {
    this.node = node;
  }

  /**
   * Compares the digest in a heartbeat with this node's own, and exchanges leaf sets if they
   * differ. So neighbours agree on their shared leaves, and all leaf sets are complete within a few
   * heartbeats after a loss.
   */
  void agree(Peer other, long shared) {
    LeafSet leaves = node.leaves();
    if (!other.equals(leaves.successor()) || shared != leaves.sharedWithSuccessor()) {
      node.probes.begin(other);
    }
  }

  void stop() {
    gathering.ifPresent(Timer::cancel);
    gathering = Optional.empty();
  }

  /** Probes the mentioned peers that would be leaves; returns whether there were any. */
  boolean consider(List<Peer> mentioned) {
    List<Peer> credible = new ArrayList<>(shortened(mentioned));
    credible.removeIf(peer -> node.failedPeers.contains(peer) || !node.leafSet.wants(peer));
    if (credible.isEmpty()) {
      return false;
    }
    LeafSet wished = node.leaves().with(credible);
    credible.removeIf(peer -> !wished.contains(peer.id()) || node.leafSet.isSelf(peer));
    credible.forEach(node.probes::begin);
    return !credible.isEmpty();
  }

  /**
   * Probes each leaf that an active peer should know but does not, since it may be dead. If the
   * peer's leaf set is at least half full and still growing, leaves beyond its ends are exempt: the
   * peer has probably not heard of them yet.
   */
  void compare(Peer other, List<Peer> leavesOfOther) {
    LeafSet theirs = node.leaves().aloneFor(other).with(shortened(leavesOfOther));
    boolean few = theirs.peers().size() < node.config.leafSetSize() / 2;
    boolean growing = theirs.isWholeRing() && !few;
    for (Peer leaf : node.leaves().peers()) {
      boolean unknownToThem = theirs.wants(leaf) && (!growing || theirs.covers(leaf.id()));
      if (unknownToThem && node.traffic.silenceOf(leaf) > node.config.silence().toNanos()) {
        node.probes.begin(leaf);
      }
    }
  }

  private static List<Peer> shortened(List<Peer> peers) {
    return peers.subList(0, Math.min(MAX_PEERS, peers.size()));
  }

  /** Schedules sending the leaf set to the neighbours, which may have missed a change. */
  void spread() {
    if (gathering.isEmpty()) {
      gathering = Optional.of(node.world.after(BATCH_DELAY, this::sendLeaves));
    }
  }

  private void sendLeaves() {
    gathering = Optional.empty();
    LeafSet leaves = node.leaves();
    Set<Peer> ends = new LinkedHashSet<>();
    for (List<Peer> side : List.of(leaves.clockwise(), leaves.counterClockwise())) {
      if (!side.isEmpty()) {
        ends.add(side.get(0));
        ends.add(side.getLast());
      }
    }
    ends.forEach(node.probes::sendLeaves);
  }

  /** Replaces a dropped leaf, by asking the farthest remaining leaf on its side for more peers. */
  void repair(LeafSet before, Peer dropped) {
    if (before.clockwise().contains(dropped)) {
      askFarthest(before.clockwise(), before.counterClockwise());
    }
    if (before.counterClockwise().contains(dropped)) {
      askFarthest(before.counterClockwise(), before.clockwise());
    }
  }

  private void askFarthest(List<Peer> side, List<Peer> otherSide) {
    farthest(side).or(() -> farthest(otherSide)).ifPresent(node.probes::begin);
  }

  private Optional<Peer> farthest(List<Peer> side) {
    for (int i = side.size() - 1; i >= 0; i--) {
      if (node.leafSet.isLeaf(side.get(i))) {
        return Optional.of(side.get(i));
      }
    }
    return Optional.empty();
  }
}
