package io.kringle.replication.messages;

import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.DiskState;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.PastSplit;
import io.kringle.replication.messages.stored.TermStart;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Optional;

/** A message that transfers a snapshot to a replica that cannot catch up from the Raft log. */
public sealed interface SnapshotMessage extends ReplicationMessage {
  /**
   * Offers a snapshot to a member.
   *
   * @param restart whether to discard a partial snapshot; otherwise the transfer may resume it
   * @param index the log continues after this index
   * @param terms of the entries up to {@code index}, oldest first, as far as they are known
   * @param configuration as of {@code index}, like the splits, the marks and the arc's time
   */
  record InstallSnapshot(
      long arc,
      long generation,
      long term,
      boolean restart,
      long index,
      long indexTerm,
      List<TermStart> terms,
      Configuration configuration,
      List<PastSplit> splits,
      ArcMarks marks,
      long time)
      implements SnapshotMessage {
    public InstallSnapshot {
      FieldRanges.sameLineage(generation, term);
      FieldRanges.sameLineage(configuration.generation(), term);
      Ranges.notNegative("an index", index);
      Ranges.notNegative("a term", indexTerm);
      Ranges.notNegative("a time", time);
      Ranges.atMost("the number of past terms", TermStart.MAX_KEPT, terms.size());
      terms.forEach(start -> Ranges.atMost("the start of a past term", index, start.index()));
      terms = List.copyOf(terms);
      splits = FieldRanges.splits(configuration.generation(), term, splits);
    }
  }

  /**
   * Carries the next records of the snapshot at {@code index}.
   *
   * @param after the last key of the previous chunk
   * @param last whether this is the final chunk
   * @param applied the records may reflect the entries up to this index
   */
  record Chunk(
      long arc,
      long generation,
      long term,
      long index,
      long indexTerm,
      Optional<String> after,
      List<Item> records,
      boolean last,
      long applied)
      implements SnapshotMessage {
    public Chunk {
      FieldRanges.sameLineage(generation, term);
      Ranges.notNegative("an index", index);
      Ranges.notNegative("a term", indexTerm);
      Ranges.notNegative("an applied index", applied);
      records = List.copyOf(records);
    }
  }

  /** A record in a {@link Chunk}. */
  record Item(Id id, String key, Bytes record) {
    public static List<Item> of(List<ArcStorage.StoredRecord> records) {
      return records.stream().map(each -> new Item(each.id(), each.key(), each.record())).toList();
    }
  }

  /**
   * Answers an offer or a chunk with the receiver's position.
   *
   * @param index of the snapshot that it is installing; 0: none
   * @param to the end of its arc
   * @param cursor the key of its last record
   * @param complete whether everything up to {@code index} is durable
   */
  record SnapshotStatus(
      long arc,
      long generation,
      long term,
      long index,
      long indexTerm,
      Id to,
      Optional<String> cursor,
      boolean complete,
      Optional<DiskState> disk)
      implements SnapshotMessage, Promise {
    public SnapshotStatus {
      FieldRanges.sameLineage(generation, term);
      Ranges.notNegative("an index", index);
      Ranges.notNegative("a term", indexTerm);
    }

    @Override
    public SnapshotStatus on(DiskState state) {
      return new SnapshotStatus(
          arc, generation, term, index, indexTerm, to, cursor, complete, Optional.of(state));
    }
  }
}
