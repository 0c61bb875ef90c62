package io.kringle.replication.messages;

import io.kringle.replication.ReplicationConfig;
import io.kringle.ring.Added;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.Optional;

/** How a member leaves a group, for a while or for good, and learns that it has. */
public sealed interface MemberMessage extends ReplicationMessage {
  /**
   * Am I still a member?
   *
   * @param from first id of the arc: another arc may have its place by now
   */
  record StaleCheck(long arc, long generation, long term, @Added Optional<Id> from)
      implements MemberMessage {
    /** Checks the ranges. */
    public StaleCheck {
      FieldRanges.sameLineage(generation, term);
    }
  }

  /**
   * You are no member as of this generation, which is committed.
   *
   * @param splits which the arc has been through
   * @param merge by which it ended; empty if it went on
   */
  record Removed(
      long arc,
      long generation,
      long term,
      List<PastSplit> splits,
      @Added Optional<PastMerge> merge)
      implements MemberMessage {
    /** Checks the ranges, and copies the list. */
    public Removed {
      FieldRanges.sameLineage(generation, term);
      splits = FieldRanges.splits(generation, term, splits);
    }
  }

  /**
   * A member goes away for a while and comes back with all that it has: its place is to be kept.
   *
   * @param member the sender; or another one, of which the sender tells a new leader
   * @param millis for how long from now, up to {@link ReplicationConfig.Stop#MAX_KEEP_PLACE}; 0: it
   *     is back
   */
  record Away(long arc, long generation, long term, Peer member, long millis)
      implements MemberMessage {
    /** Checks the range. */
    public Away {
      FieldRanges.sameLineage(generation, term);
      FieldRanges.notNegative("millis", millis);
      FieldRanges.atMost(ReplicationConfig.Stop.MAX_KEEP_PLACE.toMillis(), "millis", millis);
    }
  }

  /**
   * The leader has heard that the receiver goes away.
   *
   * @param spared whether most of the voters are there and up to date without it
   */
  record AwayReply(long arc, long generation, long term, boolean spared) implements MemberMessage {
    /** Checks the ranges. */
    public AwayReply {
      FieldRanges.sameLineage(generation, term);
    }
  }

  /** I am about to leave the ring: replace me. */
  record Leave(long arc, long generation, long term) implements MemberMessage {
    /** Checks the ranges. */
    public Leave {
      FieldRanges.sameLineage(generation, term);
    }
  }
}
