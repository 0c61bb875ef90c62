package io.kringle.replication.internal.consensus;

import java.time.Duration;

/**
 * The time for which no other node can have become the leader, so that reads are answered without
 * asking the members again (Ongaro 2014, section 6.4.1). A majority has granted it: see {@link
 * LeaseGrant}. It is asked for with the rounds that confirm the leader, and only while there are
 * reads: an idle arc has none.
 *
 * <p>Invariants: the leader counts from before it asked, each voter from after, and the leader
 * takes eight ninths of the time that the voters grant. So it ends before theirs, as long as no two
 * clocks run at rates that differ by more than an eighth. The majority is one of the newest
 * configuration. A leader that has asked another node to stand has no lease again in its term, as
 * its voters may elect that node at any time.
 */
public final class LeaderLease {
  private static final double PART_USED = 8.0 / 9;

  private final Replica replica;
  private final Quorum members;
  private final ReadQueue rounds;
  private final long requestedMillis;
  private final long usableNanos;

  /** The round whose answers count for the next lease, and when it began; 0 if none does. */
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

  /** For how many milliseconds the voters are asked; 0 if they are not. */
  long requestedMillis() {
    return released ? 0 : requestedMillis;
  }

  /**
   * Whether the leader has it at this moment. An arc that is about to be merged has none: the
   * voters may elect another leader for the arc of both. A step may be held up at any point, so a
   * read looks here after it has got the record.
   */
  public boolean isHeld() {
    return held
        && until - replica.node.world.clock() > 0
        && replica.configuration().merging().isEmpty();
  }

  /** It is made use of: asks for the next one in good time. */
  public void use() {
    boolean isYoung = until - replica.node.world.clock() > usableNanos / 2;
    if (!isYoung && round == 0) {
      rounds.wantRound();
      replica.touch();
    }
  }

  /** A new round has begun: the members are about to be asked. */
  void roundBegun() {
    if (round == 0 && requestedMillis() > 0) {
      round = rounds.round();
      since = replica.node.world.clock();
    }
  }

  /** A member has answered. */
  void onReply() {
    if (round > 0 && members.agreed(progress -> progress.leasedRound, round) >= round) {
      round = 0;
      held = true;
      until = since + usableNanos;
    }
  }

  /** Other voters count from now on. */
  void membersChanged() {
    round = 0;
    held = false;
  }

  /** Another node is asked to stand. */
  void release() {
    membersChanged();
    released = true;
  }
}
