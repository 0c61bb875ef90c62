package io.kringle.replication.internal.consensus;

import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.messages.Configuration;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A voter's part in the lease of its leader (Ongaro 2014, section 6.4.1): until the time is over
 * that it was asked for, it elects no other node, itself included. {@link LeaderLease} is the
 * leader's part.
 *
 * <p>Invariant: a grant never becomes shorter, whatever else the voter hears. One that it may have
 * forgotten in a restart was no longer than {@link ReplicationConfig#MAX_LEASE}, so for that long
 * it takes itself for bound.
 */
final class LeaseGrant {
  private final World world;
  private Optional<Peer> holder = Optional.empty();
  private boolean given;
  private long until;

  /** Latest round of the present leader with which it asked for the lease, and got it. */
  private long round;

  LeaseGrant(World world) {
    this.world = world;
  }

  /** This node has started anew, and may have granted something before. */
  void restarted() {
    extend(ReplicationConfig.MAX_LEASE.toNanos());
  }

  /** Another term: its leader counts its own rounds. */
  void termEnded() {
    round = 0;
  }

  /**
   * The leader asks for its lease.
   *
   * @param newRound with which it asks; that it asks again with the same changes nothing
   * @param millis from now on; 0 if it does not ask
   */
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
    given = true;
  }

  /** Whether the lease was granted that was asked for with this round, or with a later one. */
  boolean covers(long askedRound) {
    return round > 0 && round >= askedRound;
  }

  /** How long the voter has to wait before it may elect this candidate; zero if it may now. */
  Duration remainingFor(Peer candidate) {
    boolean isHolder = holder.filter(each -> Configuration.same(each, candidate)).isPresent();
    return !given || isHolder
        ? Duration.ZERO
        : Duration.ofNanos(Math.max(0, until - world.clock()));
  }
}
