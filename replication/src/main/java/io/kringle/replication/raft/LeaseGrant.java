package io.kringle.replication.raft;

import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A replica's part of a Raft leader lease: its promise not to vote for a new leader for a while.
 * The promise lets the current leader serve reads without asking other replicas ({@link
 * LeaderLease}; Ongaro 2014, 6.4.1).
 *
 * <p>Invariant: a grant never becomes shorter. A restart may forget a grant, so the voter then
 * considers itself bound for {@link ReplicationConfig#MAX_LEASE}.
 */
final class LeaseGrant {
  private final World world;
  private Optional<Peer> holder = Optional.empty();
  private boolean given;
  private long until;

  /** The end by {@link World#now}, which a jump of the time of day does not advance. */
  private long earliestEnd;

  /** The latest round in which the current leader was granted the lease. */
  private long round;

  LeaseGrant(World world) {
    this.world = world;
  }

  /** Assumes the longest grant, as a restart may have forgotten one. */
  void restarted() {
    extend(ReplicationConfig.MAX_LEASE.toNanos());
  }

  /** Resets the round, as each leader counts its own. */
  void termEnded() {
    round = 0;
  }

  /** Grants a lease of {@code millis} from now, if positive. Repeating a round changes nothing. */
  void grant(Peer leader, long newRound, long millis) {
    if (newRound > round && millis > 0 && millis <= ReplicationConfig.MAX_LEASE.toMillis()) {
      holder = Optional.of(leader);
      round = newRound;
      extend(TimeUnit.MILLISECONDS.toNanos(millis));
    }
  }

  private void extend(long nanos) {
    long end = world.clock() + nanos;
    until = given && until - end > 0 ? until : end;
    long earliest = world.now() + nanos;
    earliestEnd = given && earliestEnd - earliest > 0 ? earliestEnd : earliest;
    given = true;
  }

  /** Whether a lease was granted in this round or a later one. */
  boolean covers(long askedRound) {
    return round > 0 && round >= askedRound;
  }

  /** Returns how long the voter must wait before it may elect this candidate. */
  Duration remainingFor(Peer candidate) {
    boolean isHolder = holder.filter(each -> Configuration.same(each, candidate)).isPresent();
    return !given || isHolder
        ? Duration.ZERO
        : Duration.ofNanos(Math.max(0, Math.max(until - world.clock(), earliestEnd - world.now())));
  }
}
