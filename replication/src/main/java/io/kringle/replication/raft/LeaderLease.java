package io.kringle.replication.raft;

import java.time.Duration;

/**
 * The leader's read lease: while it holds, no other node can be elected, so reads need no round
 * trip (Ongaro 2014, section 6.4.1). A majority grants it ({@link LeaseGrant}) in the rounds that
 * confirm leadership, and only while there are reads.
 *
 * <p>Invariants: the leader counts from before its request, each voter from after it, and the
 * leader uses eight ninths of the granted time. So its lease ends first, unless clock rates differ
 * by more than an eighth. The majority is one of the newest configuration. After sending
 * TimeoutNow, a leader holds no lease for the rest of its term, as the voters may elect the
 * successor at any time.
 */
public final class LeaderLease {
  private static final double PART_USED = 8.0 / 9;

  private final Replica replica;
  private final Quorum members;
  private final ReadQueue rounds;
  private final long requestedMillis;
  final long usableNanos;

  /** The round whose replies count for the next lease (0: none), and its start time. */
  private long round;

  private long since;
  private boolean held;
  private boolean released;
  private long until;

  LeaderLease(Replica replica, Quorum members, ReadQueue rounds) {
    this.replica = replica;
    this.members = members;
    this.rounds = rounds;
    Duration lease = replica.node.config.readLease();
    this.requestedMillis = lease.toMillis();
    this.usableNanos = (long) (PART_USED * lease.toNanos());
  }

  /** Returns the lease to request from the voters; 0 for none. */
  long requestedMillis() {
    return released ? 0 : requestedMillis;
  }

  /**
   * Whether the lease holds now. An arc that is about to merge has none, as the voters may elect
   * another leader for the merged arc. A step may stall at any point, so a read must check this
   * after fetching the record.
   */
  public boolean isHeld() {
    return held
        && until - replica.node.world.clock() > 0
        && replica.configuration().merging().isEmpty();
  }

  /** Records a use, and renews the lease early enough. */
  public void use() {
    boolean isYoung = until - replica.node.world.clock() > usableNanos / 2;
    if (!isYoung && round == 0) {
      rounds.wantRound();
      replica.touch();
    }
  }

  /** Called before the messages of a new round are sent. */
  void roundBegun() {
    if (round == 0 && requestedMillis() > 0) {
      round = rounds.round();
      since = replica.node.world.clock();
    }
  }

  /** Whether the round that will bring the next lease is in flight. */
  boolean isRequested() {
    return round > 0;
  }

  /** Returns whether a majority has just granted the lease. */
  boolean onReply() {
    boolean isGranted =
        round > 0 && members.agreed(progress -> progress.leasedRound, round) >= round;
    if (isGranted) {
      round = 0;
      held = true;
      until = since + usableNanos;
    }
    return isGranted;
  }

  /** Drops the lease, as other voters count from now on. */
  void membersChanged() {
    round = 0;
    held = false;
  }

  /** Gives up the lease for a leadership transfer. */
  void release() {
    membersChanged();
    released = true;
  }
}
