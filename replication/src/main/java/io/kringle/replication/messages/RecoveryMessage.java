package io.kringle.replication.messages;

import io.kringle.common.Ranges;
import io.kringle.replication.Integrity;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.PastSplit;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.List;

/** A message for forcing a key range back into service after it has lost its Raft majority. */
public sealed interface RecoveryMessage extends ReplicationMessage {
  /** Requests the receiver's replicas in a range, before a recovery. */
  record Survey(long arc, long generation, long term, long number, Id from, Id to)
      implements RecoveryMessage {
    public Survey {
      FieldRanges.sameLineage(generation, term);
    }
  }

  /** Lists the sender's replicas that overlap the surveyed range. */
  record SurveyReply(long arc, long generation, long term, long number, List<ReplicaInfo> replicas)
      implements RecoveryMessage {
    public SurveyReply {
      FieldRanges.sameLineage(generation, term);
      replicas = List.copyOf(replicas);
    }
  }

  /**
   * The state of one replica, in a {@link SurveyReply}.
   *
   * @param from the first id of its range, which ends before {@code to}
   * @param generation of its newest configuration
   * @param complete whether it has all records up to {@code lastIndex}
   * @param age of its records, without those of an unfinished snapshot
   * @param broken whether its disk has failed
   */
  record ReplicaInfo(
      long arc,
      Id from,
      Id to,
      long generation,
      long term,
      long lastIndex,
      long lastTerm,
      boolean complete,
      ArcMeta.Age age,
      Integrity integrity,
      boolean broken) {
    public ReplicaInfo {
      Ranges.notNegative("a generation", generation);
      Ranges.notNegative("a term", term);
      Ranges.notNegative("the last index", lastIndex);
      Ranges.notNegative("the last term", lastTerm);
    }

    public Arc range() {
      return new Arc(from, to);
    }
  }

  /** Tells former members to discard a recovered arc; {@code generation} starts the new lineage. */
  record Recovered(
      long arc, long generation, long term, RecoveryFence fence, List<PastSplit> splits)
      implements RecoveryMessage {
    public Recovered {
      FieldRanges.sameLineage(generation, term);
      // The arc has gone on since the recovery, and may have been split.
      splits = FieldRanges.splits(RecoveryFence.lastOfLineage(generation), term, splits);
    }
  }
}
