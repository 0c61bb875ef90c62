package io.kringle.replication.messages;

import io.kringle.replication.ArcStorage;
import io.kringle.ring.Added;
import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Optional;

/** How a member gets the records that the log no longer reaches back to. */
public sealed interface SnapshotMessage extends ReplicationMessage {
  /**
   * Offers an arc's records to a member that the log no longer reaches.
   *
   * @param restart whether what is there is to be cleared; if not, it may be a beginning
   * @param index the log goes on after this one
   * @param configuration as of {@code index}, like all that follows
   * @param splits which the arc has been through
   * @param watermark what is left of tombstones
   * @param time of the arc's clock
   */
  record InstallSnapshot(
      long arc,
      long generation,
      long term,
      boolean restart,
      long index,
      long indexTerm,
      Configuration configuration,
      List<PastSplit> splits,
      TombstoneWatermark watermark,
      long time)
      implements SnapshotMessage {
    /** Checks the ranges, and copies the list. */
    public InstallSnapshot {
      FieldRanges.sameLineage(generation, term);
      FieldRanges.sameLineage(configuration.generation(), term);
      FieldRanges.notNegative("an index", index);
      FieldRanges.notNegative("a term", indexTerm);
      FieldRanges.notNegative("a time", time);
      splits = FieldRanges.splits(configuration.generation(), term, splits);
    }
  }

  /**
   * A piece of the records that were offered.
   *
   * @param index of the offer
   * @param after key of the last record of the piece before
   * @param last whether nothing follows
   */
  record Chunk(
      long arc,
      long generation,
      long term,
      long index,
      long indexTerm,
      Optional<String> after,
      List<Item> records,
      boolean last)
      implements SnapshotMessage {
    /** Checks the ranges, and copies the list. */
    public Chunk {
      FieldRanges.sameLineage(generation, term);
      FieldRanges.notNegative("an index", index);
      FieldRanges.notNegative("a term", indexTerm);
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
   * Answers an offer or a piece by where the receiver stands.
   *
   * @param index of the offer that it goes by; 0: of none
   * @param to end of its arc
   * @param cursor key of the last record that it has
   * @param complete whether everything up to {@code index} is there and durable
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
      @Added Optional<DiskState> disk)
      implements SnapshotMessage, Promise {
    /** Checks the ranges. */
    public SnapshotStatus {
      FieldRanges.sameLineage(generation, term);
      FieldRanges.notNegative("an index", index);
      FieldRanges.notNegative("a term", indexTerm);
    }

    /** Before it is sent. */
    public SnapshotStatus(
        long arc,
        long generation,
        long term,
        long index,
        long indexTerm,
        Id to,
        Optional<String> cursor,
        boolean complete) {
      this(arc, generation, term, index, indexTerm, to, cursor, complete, Optional.empty());
    }

    @Override
    public SnapshotStatus on(DiskState state) {
      return new SnapshotStatus(
          arc, generation, term, index, indexTerm, to, cursor, complete, Optional.of(state));
    }
  }
}
