package io.kringle.pubsub.protocol.anycast;

import io.kringle.pubsub.messages.TreeMessage.Branch;
import io.kringle.pubsub.messages.TreeMessage.ProbeResponse;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;

/**
 * Searches a topic's multicast tree for a subscriber to accept a message, preferring the least busy
 * and then the nearest node. Like Scribe, whose routes converge locally, it starts at this node,
 * and goes to the root only if it finds no idle subscriber. A few of the nearest nodes are probed
 * in parallel before the first offer (the power of few choices, Mitzenmacher 2001).
 */
final class NearFirstWalk implements TreeWalk {
  private static final int PROBE_CONCURRENCY = 4;

  private static final long UNKNOWN = Long.MAX_VALUE;

  private final Id self;
  private final Function<Id, OptionalLong> distances;
  private final Set<Id> seen = new LinkedHashSet<>();
  private final List<Peer> unseen = new ArrayList<>();
  private final List<Ready> ready = new ArrayList<>();
  private boolean hasProbed;

  /** Creates a walk that looks up round-trip times, in nanoseconds, in {@code distances}. */
  NearFirstWalk(Id self, Function<Id, OptionalLong> distances) {
    this.self = self;
    this.distances = distances;
  }

  @Override
  public void onProbed(ProbeResponse below, long tookNanos) {
    Id node = below.node().id();
    seen.add(node);
    unseen.removeIf(peer -> peer.id().equals(node));
    boolean isNew = ready.stream().noneMatch(each -> each.probed.node().id().equals(node));
    if (below.subscribers() > 0 && isNew) {
      long distance = node.equals(self) ? 0 : distances.apply(node).orElse(tookNanos);
      ready.add(new Ready(below, distance));
    }
    for (Branch child : below.children()) {
      if (seen.add(child.node().id())) {
        unseen.add(child.node());
      }
    }
  }

  @Override
  public void again() {
    seen.clear();
    unseen.clear();
  }

  @Override
  public boolean needsRoot() {
    return !hasIdle();
  }

  private boolean hasIdle() {
    return ready.stream().anyMatch(each -> each.left > 0 && each.load() == 0);
  }

  private boolean isIdleHere() {
    return ready.stream().anyMatch(each -> each.distance == 0 && each.left > 0 && each.load() == 0);
  }

  @Override
  public List<Peer> toProbe() {
    boolean enough = isIdleHere() || hasProbed && hasIdle();
    if (unseen.isEmpty() || enough) {
      return List.of();
    }
    hasProbed = true;
    List<Peer> nearest =
        unseen.stream()
            .sorted(Comparator.comparingLong(peer -> distances.apply(peer.id()).orElse(UNKNOWN)))
            .limit(PROBE_CONCURRENCY)
            .toList();
    unseen.removeAll(nearest);
    return nearest;
  }

  @Override
  public Optional<Candidate> poll() {
    Optional<Ready> best =
        ready.stream()
            .filter(each -> each.left > 0)
            .min(Comparator.comparingInt(Ready::load).thenComparingLong(each -> each.distance));
    best.ifPresent(Ready::take);
    return best.map(each -> new Candidate(each.probed.node(), each.probed.bootId()));
  }

  @Override
  public void exhausted(Peer node) {
    ready.stream()
        .filter(each -> each.probed.node().id().equals(node.id()))
        .forEach(each -> each.left = 0);
  }

  /** A probed node with subscribers. */
  private static final class Ready {
    private final ProbeResponse probed;
    private final long distance;
    private int left;
    private int inFlight;

    private Ready(ProbeResponse probed, long distance) {
      this.probed = probed;
      this.distance = distance;
      this.left = probed.subscribers();
      this.inFlight = probed.inFlight();
    }

    private int load() {
      return inFlight / probed.subscribers();
    }

    private void take() {
      left--;
      inFlight++;
    }
  }
}
