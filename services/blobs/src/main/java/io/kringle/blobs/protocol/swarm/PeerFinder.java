package io.kringle.blobs.protocol.swarm;

import io.kringle.common.BackOff;
import io.kringle.common.Timer;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Finds and connects to the peers that have or want one blob, by asking its tracker. */
final class PeerFinder {
  private static final Duration FIRST_RETRY = Duration.ofMillis(20);
  private static final Duration MAX_RETRY = Duration.ofSeconds(3);

  /** A complete node dials a few peers too, since it may be unknown to them or not dialable. */
  private static final int LINKS_OF_SOURCE = 4;

  private final Swarms node;
  private final Swarm swarm;

  /** The rest of the last sample. Each peer in it is dialled at most once. */
  private final Deque<Peer> candidates = new ArrayDeque<>();

  private Timer timer = Timer.NONE;
  private Timer refill = Timer.NONE;
  private long announcedNanos;
  private int samples;

  PeerFinder(Swarms node, Swarm swarm) {
    this.node = node;
    this.swarm = swarm;
  }

  /** Announces at once, because the blob is new here, or its download has begun or ended. */
  void restart() {
    stop();
    if (isTakingPart()) {
      announce();
      announceLater(new BackOff(FIRST_RETRY, MAX_RETRY, node.host.random()));
    }
  }

  /** A node that has only the ranges that it has read would be a poor peer for others. */
  private boolean isTakingPart() {
    return swarm.isComplete() || swarm.isDownloading();
  }

  void stop() {
    timer.cancel();
    refill.cancel();
    candidates.clear();
  }

  private void announceLater(BackOff retries) {
    Duration delay =
        swarm.isComplete()
            ? BackOff.jitter(Tracker.ANNOUNCE_INTERVAL, node.host.random())
            : retries.next();
    timer =
        node.host.after(
            delay,
            () -> {
              if (!isTakingPart()) {
                return;
              }
              if (swarm.isComplete()
                  || isStarving()
                  || swarm.links.size() < target()
                  || node.host.now() - announcedNanos > Tracker.ANNOUNCE_INTERVAL.toNanos()) {
                announce();
              }
              announceLater(retries);
            });
  }

  private void announce() {
    announcedNanos = node.host.now();
    node.host.announce(swarm.blob, swarm.isComplete());
  }

  void addPeers(List<Peer> peers) {
    samples++;
    candidates.clear();
    candidates.addAll(peers.subList(0, Math.min(peers.size(), 2 * Tracker.SAMPLE_SIZE)));
    if (isStarving() && !candidates.isEmpty()) {
      node.dial(swarm, candidates.removeLast());
    }
    dial();
    if (swarm.isComplete()) {
      candidates.clear();
    }
  }

  void linkClosed() {
    if (!candidates.isEmpty()) {
      refill.cancel();
      refill = node.host.after(Duration.ZERO, this::dial);
    }
  }

  private void dial() {
    // When many nodes start together, the first sample holds only those that started earlier. If
    // it filled all slots, the earliest nodes would form a clique with few links to the others.
    int wanted = samples == 1 ? (target() + 1) / 2 : target();
    int goal = swarm.isComplete() ? Math.min(LINKS_OF_SOURCE, wanted) : wanted;
    while (swarm.links.size() < goal && !candidates.isEmpty() && isTakingPart()) {
      node.dial(swarm, candidates.removeFirst());
    }
  }

  private int target() {
    return node.peersPerSwarm() * 2 / 3;
  }

  private boolean isStarving() {
    return swarm.isDownloading() && node.host.now() - swarm.progressNanos() > Swarm.GRACE.toNanos();
  }
}
