package io.kringle.ring.membership;

import io.kringle.common.Periodic;
import io.kringle.common.Timer;
import io.kringle.ring.LeafSet;
import io.kringle.ring.RingListener;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.Optional;

/**
 * Sends heartbeats to the predecessor, and probes the successor when it has been silent for too
 * long. So every node is watched by exactly one other.
 */
final class FailureDetector {
  private final World world;
  private final RingConfig config;
  private final LeafTraffic traffic;
  private final Probes probes;
  private final LiveLeafSet leafSet;
  private final FailedPeers failedPeers;
  private final Duration tick;
  private Optional<Timer> watch = Optional.empty();

  FailureDetector(
      World world,
      RingConfig config,
      LeafTraffic traffic,
      Probes probes,
      LiveLeafSet leafSet,
      FailedPeers failedPeers) {
    this.world = world;
    this.config = config;
    this.traffic = traffic;
    this.probes = probes;
    this.leafSet = leafSet;
    this.failedPeers = failedPeers;
    this.tick = config.heartbeat().dividedBy(2);
    leafSet.listen(
        new RingListener() {
          @Override
          public void leafSetChanged(LeafSet before, LeafSet after) {
            if (!before.successor().equals(after.successor())) {
              watch.ifPresent(FailureDetector.this::watchAnother);
            }
          }
        });
  }

  /** Starts after a random fraction of a tick, so that heartbeats do not synchronize. */
  Timer start() {
    Timer beat = Periodic.every(world, () -> tick, this::beat);
    watchFor(config.silence());
    return () -> {
      beat.cancel();
      watch.ifPresent(Timer::cancel);
      watch = Optional.empty();
    };
  }

  private void beat() {
    LeafSet leaves = leafSet.leaves();
    traffic.forgetNonLeaves(leaves);
    failedPeers.expire(world.now());
    long almostABeat = config.heartbeat().minus(tick.dividedBy(2)).toNanos();
    if (!leaves.peers().isEmpty() && traffic.quietTowards(leaves.predecessor()) >= almostABeat) {
      traffic.send(leaves.predecessor(), new RingMessage.Heartbeat(leaves.sharedWithPredecessor()));
    }
  }

  /** Checks a new successor early, since it may have died together with the old one. */
  private void watchAnother(Timer timer) {
    timer.cancel();
    watchFor(config.probeTimeout());
  }

  private void watchFor(Duration delay) {
    watch = Optional.of(world.after(delay, this::watch));
  }

  private void watch() {
    LeafSet leaves = leafSet.leaves();
    Duration left = config.silence();
    if (!leaves.peers().isEmpty()) {
      Duration silent = Duration.ofNanos(traffic.silenceOf(leaves.successor()));
      if (silent.compareTo(config.silence()) >= 0) {
        probes.begin(leaves.successor());
      } else {
        left = left.minus(silent);
      }
    }
    watchFor(left);
  }
}
