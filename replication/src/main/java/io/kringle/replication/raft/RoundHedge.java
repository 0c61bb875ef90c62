package io.kringle.replication.raft;

import io.kringle.common.Timer;
import java.time.Duration;

/**
 * Sends a round that confirms the leader to all voters if the usual majority is late, like a hedged
 * request (Dean, Barroso 2013). So a round normally costs the messages of a majority only.
 *
 * <p>Invariant: while a round is unconfirmed, one such round is watched.
 */
final class RoundHedge {
  private static final long MIN_DELAY_NANOS = Duration.ofMillis(5).toNanos();
  private static final long MAX_DELAY_NANOS = Duration.ofMillis(100).toNanos();

  private final Replica replica;
  private final Quorum members;
  private final ReadQueue rounds;
  private long delayNanos = MIN_DELAY_NANOS;

  /** The watched round; 0 for none. */
  private long watched;

  private long since;
  private boolean isLate;
  private Timer timer = Timer.NONE;

  RoundHedge(Replica replica, Quorum members, ReadQueue rounds) {
    this.replica = replica;
    this.members = members;
    this.rounds = rounds;
  }

  /** Whether the usual majority has missed its time, and no other has replied yet. */
  boolean isLate() {
    return isLate;
  }

  /** Whether a round is in flight that should take at most this long. */
  boolean endsWithin(long nanos) {
    return watched > 0 && !isLate && delayNanos < nanos;
  }

  void roundBegun() {
    if (watched == 0) {
      watched = rounds.round();
      since = replica.node.world.now();
      timer = replica.node.world.after(Duration.ofNanos(delayNanos), this::onTimeout);
    }
    if (delayNanos == MAX_DELAY_NANOS) {
      // In a congested ring, waiting for the usual majority first would push reads past their
      // timeout.
      rounds.sendToAll(rounds.round());
    }
  }

  private void onTimeout() {
    isLate = true;
    replica.touch();
  }

  /** Notes the latest round that a majority has confirmed. */
  void confirmed(long round) {
    if (watched == 0 || round < watched) {
      return;
    }
    long took = replica.node.world.now() - since;
    delayNanos = Math.max(MIN_DELAY_NANOS, Math.min(MAX_DELAY_NANOS, 2 * took));
    if (isLate) {
      members.replied(watched);
    }
    end();
    if (round < rounds.round()) {
      roundBegun();
    }
  }

  void end() {
    timer.cancel();
    watched = 0;
    isLate = false;
  }
}
