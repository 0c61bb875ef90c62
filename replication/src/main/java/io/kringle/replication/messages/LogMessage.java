package io.kringle.replication.messages;

import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.replication.WritePressure;
import io.kringle.replication.messages.stored.DiskState;
import io.kringle.replication.messages.stored.FieldRanges;
import java.util.List;
import java.util.Optional;

/** A message of Raft's log replication. */
public sealed interface LogMessage extends ReplicationMessage {
  /**
   * Raft's AppendEntries: entries to add after the index {@code previous}.
   *
   * @param entries encoded; empty to confirm leadership or to send the commit index
   * @param round the round of leadership confirmation, for reads
   * @param time the arc's clock
   * @param needed the log after this index must be retained for members that catch up; 0: none
   * @param lease the milliseconds for which the receiver must elect no other leader; 0: none
   */
  record Append(
      long arc,
      long generation,
      long term,
      long previous,
      long previousTerm,
      List<Bytes> entries,
      long commit,
      long round,
      long time,
      long needed,
      Optional<DiskState> disk,
      long lease)
      implements LogMessage, Promise {
    public Append {
      FieldRanges.sameLineage(generation, term);
      Ranges.notNegative("an index", previous);
      Ranges.notNegative("a term", previousTerm);
      Ranges.notNegative("a commit index", commit);
      Ranges.notNegative("a round", round);
      Ranges.notNegative("a time", time);
      Ranges.notNegative("a needed index", needed);
      Ranges.notNegative("a lease", lease);
      entries = List.copyOf(entries);
    }

    @Override
    public Append on(DiskState state) {
      return new Append(
          arc,
          generation,
          term,
          previous,
          previousTerm,
          entries,
          commit,
          round,
          time,
          needed,
          Optional.of(state),
          lease);
    }
  }

  /**
   * Tells a follower how far the log is committed. It gets no reply, since the next {@link Append}
   * repeats the index.
   */
  record CommitNotice(long arc, long generation, long term, long commit) implements LogMessage {
    public CommitNotice {
      FieldRanges.sameLineage(generation, term);
      Ranges.notNegative("a commit index", commit);
    }
  }

  /**
   * Tells a member that has lost writes when it is intact again.
   *
   * @param bootId from the member's {@link DiskState}
   * @param index the member has everything that it may have promised once it has applied this
   */
  record Reinstate(long arc, long generation, long term, long bootId, long index)
      implements LogMessage {
    public Reinstate {
      FieldRanges.sameLineage(generation, term);
      Ranges.notNegative("an index", index);
    }
  }

  /**
   * Answers an {@link Append}, once the acknowledged entries are durable.
   *
   * @param accepted whether the log matches up to {@code index}; if not, {@code index} is the next
   *     one to try, or {@link #NOTHING}
   * @param hasSpace whether the member's storage accepts new data
   * @param leased whether the member has granted the requested lease
   * @param mergeable whether the member has all records, and so can take part in a merge
   * @param exhausted whether its storage rejects even values that the leader has accepted
   * @param pressure how far its storage is behind with earlier writes
   */
  record AppendReply(
      long arc,
      long generation,
      long term,
      boolean accepted,
      long index,
      long commit,
      long round,
      boolean hasSpace,
      Optional<DiskState> disk,
      boolean leased,
      boolean mergeable,
      boolean exhausted,
      WritePressure pressure)
      implements LogMessage, Promise {
    public AppendReply {
      FieldRanges.sameLineage(generation, term);
      Ranges.atLeast("an index", NOTHING, index);
      Ranges.notNegative("a commit index", commit);
      Ranges.notNegative("a round", round);
    }

    @Override
    public AppendReply on(DiskState state) {
      return new AppendReply(
          arc,
          generation,
          term,
          accepted,
          index,
          commit,
          round,
          hasSpace,
          Optional.of(state),
          leased,
          mergeable,
          exhausted,
          pressure);
    }

    /** The index that a member without any state of the arc reports. */
    public static final long NOTHING = -1;
  }
}
