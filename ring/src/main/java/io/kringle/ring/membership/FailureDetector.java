package io.kringle.ring.membership;

import io.kringle.common.Periodic;
import io.kringle.common.Timer;
import io.kringle.ring.LeafSet;
import io.kringle.ring.RingListener;
import java.time.Duration;
import java.util.Optional;

/**
 * Sends heartbeats to the predecessor, and probes the successor when it has been silent for too
 * long. So every node is watched by exactly one other.
 */
final class FailureDetector implements RingListener {
  private final MembershipContext node;
  private final Duration tick;
  private Optional<Timer> watch = Optional.empty();

  FailureDetector(MembershipContext node) {
    this.node = node;
    this.tick = node.config.heartbeat().dividedBy(2);
  }

  /** Checks a new successor early, since it may have died together with the old one. */
  @Override
  public void leafSetChanged(LeafSet before, LeafSet after) {
    if (watch.isPresent() && !before.successor().equals(after.successor())) {
      watch.get().cancel();
      watchFor(node.config.probeTimeout());
    }
  }

  /** Starts after a random fraction of a tick, so that heartbeats do not synchronize. */
  Timer start() {
    Timer beat = Periodic.every(node.world, () -> tick, this::beat);
    watchFor(node.config.silence());
    return () -> {
      beat.cancel();
      watch.ifPresent(Timer::cancel);
      watch = Optional.empty();
    };
  }

  private void beat() {
    LeafSet leaves = node.leaves();
    node.traffic.forgetNonLeaves(leaves);
    node.failedPeers.expire(node.world.now());
    long almostABeat = node.config.heartbeat().minus(tick.dividedBy(2)).toNanos();
    if (!leaves.peers().isEmpty()
        && node.traffic.quietTowards(leaves.predecessor()) >= almostABeat) {
      node.traffic.send(
          leaves.predecessor(), new RingMessage.Heartbeat(leaves.sharedWithPredecessor()));
    }
  }

  private void watchFor(Duration delay) {
    watch = Optional.of(node.world.after(delay, this::watch));
  }

  private void watch() {
    LeafSet leaves = node.leaves();
    Duration left = node.config.silence();
    if (!leaves.peers().isEmpty()) {
      Duration silent = Duration.ofNanos(node.traffic.silenceOf(leaves.successor()));
      if (silent.compareTo(node.config.silence()) >= 0) {
        node.probes.begin(leaves.successor());
      } else {
        left = left.minus(silent);
      }
    }
    watchFor(left);
  }
}
