package io.kringle.replication.messages;

import io.kringle.ring.Id;
import java.util.List;

/** How an arc without a majority is found, and goes on from one replica. */
public sealed interface RecoveryMessage extends ReplicationMessage {
  /**
   * What do you keep of this part of the circle? Asked before a recovery.
   *
   * @param number of the survey
   */
  record Survey(long arc, long generation, long term, long number, Id from, Id to)
      implements RecoveryMessage {
    /** Checks the ranges. */
    public Survey {
      FieldRanges.sameLineage(generation, term);
    }
  }

  /** All that overlaps it. */
  record SurveyReply(long arc, long generation, long term, long number, List<ReplicaInfo> replicas)
      implements RecoveryMessage {
    /** Checks the ranges, and copies the list. */
    public SurveyReply {
      FieldRanges.sameLineage(generation, term);
      replicas = List.copyOf(replicas);
    }
  }

  /**
   * A replica, in a {@link SurveyReply}.
   *
   * @param generation of its newest configuration
   * @param lastIndex of the last entry in its log
   * @param lastTerm of that entry
   * @param complete whether it has all records up to there
   * @param broken whether its disk has failed
   */
  record ReplicaInfo(
      long arc,
      long generation,
      long term,
      long lastIndex,
      long lastTerm,
      boolean complete,
      boolean broken) {
    /** Checks the ranges. */
    public ReplicaInfo {
      FieldRanges.notNegative("a generation", generation);
      FieldRanges.notNegative("a term", term);
      FieldRanges.notNegative("the last index", lastIndex);
      FieldRanges.notNegative("the last term", lastTerm);
    }
  }

  /**
   * The arc was recovered: its former members give it up.
   *
   * @param generation the first of its lineage
   * @param splits which the arc has been through
   */
  record Recovered(
      long arc, long generation, long term, RecoveryFence fence, List<PastSplit> splits)
      implements RecoveryMessage {
    /** Checks the ranges, and copies the list. */
    public Recovered {
      FieldRanges.sameLineage(generation, term);
      // The arc has gone on since the recovery, and may have been split.
      splits = FieldRanges.splits(RecoveryFence.lastOfLineage(generation), term, splits);
    }
  }
}
