package io.kringle.replication;

import io.kringle.ring.Added;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.Optional;

/**
 * A replica of an arc, as the node that keeps it sees it.
 *
 * @param number the arc's name; it stays with the part that begins where the arc began
 * @param arc the range
 * @param term of the leader
 * @param leader the leader, if it is known
 * @param members the voters
 * @param learners members that receive the records, and do not vote yet
 * @param records how many records, tombstones included; an estimate is good enough
 * @param applied index of the last log entry that is part of the records
 * @param lags how far the others are behind; only the leader knows
 * @param health how the group is
 * @param generation of the newest configuration that is part of the records; those of one group
 *     ascend
 */
public record ArcStatus(
    long number,
    Arc arc,
    long term,
    Optional<Id> leader,
    List<Peer> members,
    List<Peer> learners,
    long records,
    long applied,
    List<Lag> lags,
    ArcHealth health,
    @Added long generation)
    implements Message {
  /** Copies the lists. */
  public ArcStatus {
    members = List.copyOf(members);
    learners = List.copyOf(learners);
    lags = List.copyOf(lags);
  }

  /**
   * How far a member or learner is behind its leader.
   *
   * @param member its id
   * @param entries of the log that it is not known to have
   */
  public record Lag(Id member, long entries) {}
}
