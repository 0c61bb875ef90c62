package io.kringle.pubsub.protocol.anycast;

import io.kringle.pubsub.messages.TreeMessage.Branch;
import io.kringle.pubsub.messages.TreeMessage.ProbeResponse;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Searches a topic's multicast tree depth-first for a subscriber to accept a message. The algorithm
 * is from Castro et al. 2002, section on anycast. At each node, the local subscribers form one
 * branch and each child another. The order of the branches is weighted by their reported numbers of
 * subscribers.
 */
final class DepthFirstWalk implements TreeWalk {
  private final Choice choice;
  private final Deque<Visit> ahead = new ArrayDeque<>();
  private final Set<Id> seen = new LinkedHashSet<>();

  /** The nodes whose own subscribers were added to the walk; each is added once. */
  private final Set<Id> offered = new LinkedHashSet<>();

  private DepthFirstWalk(Choice choice) {
    this.choice = choice;
  }

  /** Chooses a branch with a probability proportional to its number of subscribers. */
  static DepthFirstWalk atRandom(RandomGenerator random) {
    return new DepthFirstWalk((turn, weight, isFirst) -> random.nextInt(weight));
  }

  /** Rotates the first branch, using each node's count of probes. */
  static DepthFirstWalk inTurn() {
    return new DepthFirstWalk((turn, weight, isFirst) -> isFirst ? Math.floorMod(turn, weight) : 0);
  }

  @Override
  public void onProbed(ProbeResponse below, long tookNanos) {
    seen.add(below.node().id());
    List<Visit> branches = new ArrayList<>();
    if (below.subscribers() > 0 && offered.add(below.node().id())) {
      branches.add(new Visit(below.node(), below.bootId(), below.subscribers(), true));
    }
    for (Branch child : below.children()) {
      if (seen.add(child.node().id())) {
        branches.add(new Visit(child.node(), 0, Math.max(1, child.below()), false));
      }
    }
    Deque<Visit> order = new ArrayDeque<>();
    while (!branches.isEmpty()) {
      Collections.rotate(branches, -chosen(branches, below.turn(), order.isEmpty()));
      order.addFirst(branches.remove(0));
    }
    order.forEach(ahead::addFirst);
  }

  private int chosen(List<Visit> branches, int turn, boolean isFirst) {
    int weight = 0;
    for (Visit branch : branches) {
      weight = Math.min(Integer.MAX_VALUE - branch.weight, weight) + branch.weight;
    }
    int slot = choice.of(turn, weight, isFirst);
    int branch = 0;
    while (branch < branches.size() - 1 && slot >= branches.get(branch).weight) {
      slot -= branches.get(branch++).weight;
    }
    return branch;
  }

  @Override
  public void again() {
    seen.clear();
  }

  @Override
  public boolean needsRoot() {
    return true;
  }

  @Override
  public List<Peer> toProbe() {
    Visit next = ahead.peekFirst();
    if (next == null || next.offer) {
      return List.of();
    }
    ahead.removeFirst();
    return List.of(next.node);
  }

  @Override
  public Optional<Candidate> poll() {
    Visit next = ahead.peekFirst();
    if (next == null || !next.offer) {
      return Optional.empty();
    }
    ahead.removeFirst();
    if (next.weight > 1) {
      ahead.addFirst(new Visit(next.node, next.bootId, next.weight - 1, true));
    }
    return Optional.of(new Candidate(next.node, next.bootId));
  }

  @Override
  public void exhausted(Peer node) {
    ahead.removeIf(visit -> visit.offer && visit.node.id().equals(node.id()));
  }

  /** Chooses one of {@code weight} slots; {@code isFirst} marks a node's first choice. */
  private interface Choice {
    int of(int turn, int weight, boolean isFirst);
  }

  /**
   * A branch with {@code weight} subscribers: the node's own if {@code offer}, else its subtree.
   */
  private record Visit(Peer node, long bootId, int weight, boolean offer) {}
}
