package io.kringle.replication;

import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.Optional;

/**
 * The status of one replica of a key range (arc).
 *
 * @param number identifies the arc; after a split it stays with the first half
 * @param arc the range of ids
 * @param term the current Raft term
 * @param leader the leader, if known
 * @param members the voters
 * @param learners members that receive the records, but do not vote yet
 * @param records the estimated number of records, including tombstones; see {@link #visibleTo}
 * @param applied index of the last applied log entry
 * @param lags the lag of each other member; empty except at the leader
 * @param health the health of the group
 * @param generation of the last applied configuration; it grows with each change
 * @param epochs those of this arc, or of a range that was declared empty if they are higher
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
    long generation,
    Epochs epochs)
    implements Message {
  public ArcStatus {
    members = List.copyOf(members);
    learners = List.copyOf(learners);
    lags = List.copyOf(lags);
  }

  /** Returns what a caller may see: only one that may monitor the whole ring gets the count. */
  public ArcStatus visibleTo(Grant caller) {
    long count = caller.ringDenial(Role.MONITOR).isEmpty() ? records : 0;
    return new ArcStatus(
        number,
        arc,
        term,
        leader,
        members,
        learners,
        count,
        applied,
        lags,
        health,
        generation,
        epochs);
  }

  /** The number of log entries that a member is not known to have. */
  public record Lag(Id member, long entries) {}
}
