package io.kringle.replication.messages;

import io.kringle.ring.Added;
import io.kringle.ring.Bytes;
import java.util.List;
import java.util.Optional;

/** How a leader replicates its log. */
public sealed interface LogMessage extends ReplicationMessage {
  /**
   * Entries to be added after {@code previous}.
   *
   * @param entries encoded; none to confirm leadership or to tell what is committed
   * @param commit index of the last committed entry
   * @param round of confirming leadership, for reads
   * @param time of the arc's clock
   * @param needed the log after this index is to be kept, for members that are being filled; 0:
   *     none
   * @param lease for how many milliseconds from now the receiver is to elect no other leader; 0:
   *     not at all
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
      @Added Optional<DiskState> disk,
      @Added long lease)
      implements LogMessage, Promise {
    /** Checks the ranges, and copies the list. */
    public Append {
      FieldRanges.sameLineage(generation, term);
      FieldRanges.notNegative("an index", previous);
      FieldRanges.notNegative("a term", previousTerm);
      FieldRanges.notNegative("a commit index", commit);
      FieldRanges.notNegative("a round", round);
      FieldRanges.notNegative("a time", time);
      FieldRanges.notNegative("a needed index", needed);
      FieldRanges.notNegative("a lease", lease);
      entries = List.copyOf(entries);
    }

    /** Before it is sent. */
    public Append(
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
        long lease) {
      this(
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
          Optional.empty(),
          lease);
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
   * Answers it, once what it says is durable.
   *
   * @param accepted whether the log fits up to {@code index}; if not, {@code index} is where to try
   *     next, or {@link #NOTHING}
   * @param commit what the member knows to be committed
   * @param hasSpace whether its storage accepts new data
   * @param leased whether the member elects no other leader for the time that it was asked to
   * @param mergeable whether the member can take part in a merge: it knows of them, and has all of
   *     the records
   * @param knowsCollections whether the member knows of item collections
   * @param exhausted whether its storage rejects even values that the leader has accepted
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
      @Added Optional<DiskState> disk,
      @Added boolean leased,
      @Added boolean mergeable,
      @Added boolean knowsCollections,
      @Added boolean exhausted)
      implements LogMessage, Promise {
    /** Checks the ranges. */
    public AppendReply {
      FieldRanges.sameLineage(generation, term);
      FieldRanges.atLeast(NOTHING, "an index", index);
      FieldRanges.notNegative("a commit index", commit);
      FieldRanges.notNegative("a round", round);
    }

    /** Before it is sent, of a member that cannot take part in a merge. */
    public AppendReply(
        long arc,
        long generation,
        long term,
        boolean accepted,
        long index,
        long commit,
        long round,
        boolean hasSpace,
        boolean leased) {
      this(
          arc,
          generation,
          term,
          accepted,
          index,
          commit,
          round,
          hasSpace,
          Optional.empty(),
          leased,
          false,
          true,
          !hasSpace);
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
          knowsCollections,
          exhausted);
    }

    /** In place of an index: I have nothing of this arc. */
    public static final long NOTHING = -1;
  }
}
