package io.kringle.replication.messages;

import io.kringle.ring.Added;
import java.util.Optional;

/** How the members of a group elect a leader, and find out that it has gone. */
public sealed interface ElectionMessage extends ReplicationMessage {
  /**
   * Asks for a vote (Ongaro, Ousterhout 2014, figure 2), or whether it would be given (Ongaro 2014,
   * section 9.6).
   *
   * @param term the one to be led
   * @param pre whether it is only a question
   * @param released whether the leader before has asked the candidate to stand, and has given up
   *     its lease; an older node never says so
   */
  record RequestVote(
      long arc,
      long generation,
      long term,
      boolean pre,
      long lastIndex,
      long lastTerm,
      @Added Optional<DiskState> disk,
      @Added boolean released)
      implements ElectionMessage, Promise {
    /** Checks the ranges. */
    public RequestVote {
      FieldRanges.sameLineage(generation, term);
      FieldRanges.notNegative("the last index", lastIndex);
      FieldRanges.notNegative("the last term", lastTerm);
    }

    /** Before it is sent. */
    public RequestVote(
        long arc,
        long generation,
        long term,
        boolean pre,
        long lastIndex,
        long lastTerm,
        boolean released) {
      this(arc, generation, term, pre, lastIndex, lastTerm, Optional.empty(), released);
    }

    @Override
    public RequestVote on(DiskState state) {
      return new RequestVote(
          arc, generation, term, pre, lastIndex, lastTerm, Optional.of(state), released);
    }
  }

  /**
   * Answers it.
   *
   * @param asked the term that was asked about
   */
  record VoteReply(
      long arc,
      long generation,
      long term,
      boolean pre,
      long asked,
      boolean granted,
      @Added Optional<DiskState> disk)
      implements ElectionMessage, Promise {
    /** Checks the ranges. */
    public VoteReply {
      FieldRanges.sameLineage(generation, term);
      FieldRanges.notNegative("the term asked about", asked);
    }

    /** Before it is sent. */
    public VoteReply(
        long arc, long generation, long term, boolean pre, long asked, boolean granted) {
      this(arc, generation, term, pre, asked, granted, Optional.empty());
    }

    @Override
    public VoteReply on(DiskState state) {
      return new VoteReply(arc, generation, term, pre, asked, granted, Optional.of(state));
    }
  }

  /** Stand for election now: I hand over to you (Ongaro 2014, section 3.10). */
  record TimeoutNow(long arc, long generation, long term) implements ElectionMessage {
    /** Checks the ranges. */
    public TimeoutNow {
      FieldRanges.sameLineage(generation, term);
    }
  }

  /** Are you still the leader? */
  record Ping(long arc, long generation, long term) implements ElectionMessage {
    /** Checks the ranges. */
    public Ping {
      FieldRanges.sameLineage(generation, term);
    }
  }

  /** I am not the leader. */
  record NotLeading(long arc, long generation, long term) implements ElectionMessage {
    /** Checks the ranges. */
    public NotLeading {
      FieldRanges.sameLineage(generation, term);
    }
  }
}
