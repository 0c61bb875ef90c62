package io.kringle.replication.messages;

import io.kringle.common.Ranges;
import io.kringle.replication.messages.stored.DiskState;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.ring.Arc;
import java.util.Optional;

/** A message for electing a leader, or for detecting its failure. */
public sealed interface ElectionMessage extends ReplicationMessage {
  /**
   * Requests a vote (Ongaro, Ousterhout 2014, figure 2) or a pre-vote (Ongaro 2014, section 9.6).
   *
   * @param range the ids of the arc, for a voter that has no replica of it
   * @param term the term that the candidate would lead
   * @param released whether the previous leader has sent TimeoutNow, and so released its lease
   */
  record RequestVote(
      long arc,
      Arc range,
      long generation,
      long term,
      boolean pre,
      long lastIndex,
      long lastTerm,
      Optional<DiskState> disk,
      boolean released)
      implements ElectionMessage, Promise {
    public RequestVote {
      FieldRanges.sameLineage(generation, term);
      Ranges.notNegative("the last index", lastIndex);
      Ranges.notNegative("the last term", lastTerm);
    }

    @Override
    public RequestVote on(DiskState state) {
      return new RequestVote(
          arc, range, generation, term, pre, lastIndex, lastTerm, Optional.of(state), released);
    }
  }

  /**
   * Answers a {@link RequestVote} for the term {@code asked}.
   *
   * @param restarted whether the sender has not voted since its node has started
   */
  record VoteReply(
      long arc,
      long generation,
      long term,
      boolean pre,
      long asked,
      boolean granted,
      boolean restarted,
      Optional<DiskState> disk)
      implements ElectionMessage, Promise {
    public VoteReply {
      FieldRanges.sameLineage(generation, term);
      Ranges.notNegative("the requested term", asked);
    }

    @Override
    public VoteReply on(DiskState state) {
      return new VoteReply(
          arc, generation, term, pre, asked, granted, restarted, Optional.of(state));
    }
  }

  /** Tells the successor in a leadership transfer to campaign (Ongaro 2014, section 3.10). */
  record TimeoutNow(long arc, long generation, long term) implements ElectionMessage {
    public TimeoutNow {
      FieldRanges.sameLineage(generation, term);
    }
  }

  /** Checks that the receiver still leads. */
  record Ping(long arc, long generation, long term) implements ElectionMessage {
    public Ping {
      FieldRanges.sameLineage(generation, term);
    }
  }

  /** Announces that the sender does not lead. */
  record NotLeading(long arc, long generation, long term) implements ElectionMessage {
    public NotLeading {
      FieldRanges.sameLineage(generation, term);
    }
  }
}
