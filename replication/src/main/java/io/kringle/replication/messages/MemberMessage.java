package io.kringle.replication.messages;

import io.kringle.common.Ranges;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.messages.stored.CommittedTerms;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.PastMerge;
import io.kringle.replication.messages.stored.PastSplit;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.Optional;

/** A message about a node's absence or removal from a Raft group. */
public sealed interface MemberMessage extends ReplicationMessage {
  /** The arc of an announcement that concerns none of the receiver's groups. */
  long NO_ARC = 0;

  /** Asks whether the sender is still a member, or which arc now covers the id {@code from}. */
  record StaleCheck(long arc, long generation, long term, Optional<Id> from)
      implements MemberMessage {
    public StaleCheck {
      FieldRanges.sameLineage(generation, term);
    }
  }

  /**
   * Reports a committed generation without the receiver, or the merge that ended the arc.
   *
   * @param histories of this arc, and of the other one in the merge, as far as the sender knows
   *     them
   */
  record Removed(
      long arc,
      long generation,
      long term,
      List<PastSplit> splits,
      Optional<PastMerge> merge,
      List<CommittedTerms> histories)
      implements MemberMessage {
    public Removed {
      FieldRanges.sameLineage(generation, term);
      splits = FieldRanges.splits(generation, term, splits);
      Ranges.atMost("the number of histories", 2, histories.size());
      histories = List.copyOf(histories);
    }
  }

  /**
   * Announces a temporary absence, during which the member keeps its membership.
   *
   * @param member the sender, or another member whose notice is forwarded to a new leader
   * @param millis the remaining time, up to {@link ReplicationConfig.Stop#MAX_KEEP_PLACE}; 0: it is
   *     back
   */
  record Away(long arc, long generation, long term, Peer member, long millis)
      implements MemberMessage {
    public Away {
      FieldRanges.sameLineage(generation, term);
      Ranges.notNegative("millis", millis);
      Ranges.atMost("millis", ReplicationConfig.Stop.MAX_KEEP_PLACE.toMillis(), millis);
    }
  }

  /** Acknowledges an absence; {@code spared} if a majority is up to date without the receiver. */
  record AwayReply(long arc, long generation, long term, boolean spared) implements MemberMessage {
    public AwayReply {
      FieldRanges.sameLineage(generation, term);
    }
  }

  /** Announces that the sender lacks replicas, and can take the place of absent members. */
  record Newcomer(long arc, long generation, long term) implements MemberMessage {
    public Newcomer {
      FieldRanges.sameLineage(generation, term);
    }
  }

  /** Asks the group to replace the sender, which is leaving the ring. */
  record Leave(long arc, long generation, long term) implements MemberMessage {
    public Leave {
      FieldRanges.sameLineage(generation, term);
    }
  }
}
