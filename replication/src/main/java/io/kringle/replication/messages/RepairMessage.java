package io.kringle.replication.messages;

import io.kringle.common.Ranges;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Optional;

/** A message by which replicas compare and repair their records (anti-entropy). */
public sealed interface RepairMessage extends ReplicationMessage {
  /** Reports a member's digests as of an audit entry, one per part of the arc. */
  record AuditReport(long arc, long generation, long term, long round, List<Long> digests)
      implements RepairMessage {
    public AuditReport {
      FieldRanges.sameLineage(generation, term);
      digests = List.copyOf(digests);
    }
  }

  /** Tells a member to repair a range in which it differs from the majority. */
  record DigestMismatch(long arc, long generation, long term, Id from, Id to)
      implements RepairMessage {
    public DigestMismatch {
      FieldRanges.sameLineage(generation, term);
    }
  }

  /**
   * Requests a member's records in a range.
   *
   * @param after key of the last repaired record
   * @param applied the sender's applied index, which the receiver must have reached
   */
  record RepairRequest(
      long arc, long generation, long term, Id from, Id to, Optional<String> after, long applied)
      implements RepairMessage {
    public RepairRequest {
      FieldRanges.sameLineage(generation, term);
      Ranges.notNegative("an applied index", applied);
    }
  }

  /**
   * Carries the next chunk of the requested records.
   *
   * @param after as in the request
   * @param applied the records may reflect the entries up to this index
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
    public RepairReply {
      FieldRanges.sameLineage(generation, term);
      Ranges.notNegative("an applied index", applied);
      records = List.copyOf(records);
    }
  }
}
