package io.kringle.replication.messages;

import io.kringle.ring.Id;
import java.util.List;
import java.util.Optional;

/** How the members compare their records, and repair those that differ. */
public sealed interface RepairMessage extends ReplicationMessage {
  /**
   * By what my records are known, as of an audit's entry.
   *
   * @param digests one for each of the equal parts that the arc is divided into, in their order
   */
  record AuditReport(long arc, long generation, long term, long round, List<Long> digests)
      implements RepairMessage {
    /** Checks the ranges, and copies the list. */
    public AuditReport {
      FieldRanges.sameLineage(generation, term);
      digests = List.copyOf(digests);
    }
  }

  /**
   * The receiver's records of a part of the arc differ from those of most members: it has to repair
   * them.
   */
  record DigestMismatch(long arc, long generation, long term, Id from, Id to)
      implements RepairMessage {
    /** Checks the ranges. */
    public DigestMismatch {
      FieldRanges.sameLineage(generation, term);
    }
  }

  /**
   * Asks any member for its records of a part of the arc.
   *
   * @param after key of the last one that was repaired already
   * @param applied how far the sender has applied its log; only a member that is as far can answer
   */
  record RepairRequest(
      long arc, long generation, long term, Id from, Id to, Optional<String> after, long applied)
      implements RepairMessage {
    /** Checks the ranges. */
    public RepairRequest {
      FieldRanges.sameLineage(generation, term);
      FieldRanges.notNegative("an applied index", applied);
    }
  }

  /**
   * All records of a part of the arc: as much of what was asked for as fits a message.
   *
   * @param after as asked
   * @param isLast whether no more follow
   * @param applied entries up to this one are contained
   */
  record RepairReply(
      long arc,
      long generation,
      long term,
      Id from,
      Id to,
      Optional<String> after,
      boolean isLast,
      long applied,
      List<SnapshotMessage.Item> records)
      implements RepairMessage {
    /** Checks the ranges, and copies the list. */
    public RepairReply {
      FieldRanges.sameLineage(generation, term);
      FieldRanges.notNegative("an applied index", applied);
      records = List.copyOf(records);
    }
  }
}
