package io.kringle.node.formats;

import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.replication.Epochs;
import io.kringle.replication.LedgerEpochs;
import io.kringle.replication.messages.stored.Attachment;
import io.kringle.replication.messages.stored.DiskReport;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.Merging;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.messages.stored.RestoreMark;
import io.kringle.replication.messages.stored.SpaceCharge;
import io.kringle.ring.Added;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Schema;
import io.kringle.ring.UnknownMessage;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Decodes format 1, that of commit e969cad4. Its records are frozen here as far as they differ from
 * the current ones, or contain one that does. Not thread-safe.
 */
final class Format1 {
  private final KryoCodec codec =
      new KryoCodec(
          new Schema()
              .add(116, Replica.class)
              .add(188, Removed.class)
              .add(199, Disks.class)
              .add(322, SetAside.class)
              .add(117, Entry.Noop.class)
              .add(118, Rows.class)
              .add(119, Entry.ChangeMembers.class)
              .add(120, Entry.Split.class)
              .add(134, Entry.Audit.class)
              .add(301, Entry.PrepareMerge.class)
              .add(302, Entry.RollbackMerge.class)
              .add(303, Entry.CommitMerge.class)
              .add(311, Entry.Tick.class)
              .add(332, Page.class)
              .add(122, DetachedRecord.class)
              .add(165, Head.class)
              .add(300, Batch.class)
              .add(306, Item.class)
              .add(398, Request.class)
              .add(621, TokenCounter.class));

  /**
   * Returns the record that has exactly these bytes from an offset on, if it is one of the above.
   * The codec alone would take the further fields of a later format for added ones, and skip them.
   */
  Optional<Message> decode(Bytes bytes, int offset) {
    try {
      Message message = codec.decode(bytes.array(), offset);
      if (message instanceof UnknownMessage) {
        return Optional.empty();
      }
      int length = codec.encodeToBuffer(message);
      return Arrays.equals(codec.buffer(), 0, length, bytes.array(), offset, bytes.size())
          ? Optional.of(message)
          : Optional.empty();
    } catch (MalformedMessageException otherFormat) {
      return Optional.empty();
    }
  }

  Optional<Message> decode(Bytes bytes) {
    return decode(bytes, 0);
  }

  /** The former {@code ArcMeta}. */
  record Replica(
      Members configuration,
      long term,
      Optional<Peer> vote,
      long base,
      long baseTerm,
      long applied,
      boolean installing,
      Optional<String> cursor,
      List<Split> splits,
      Marks marks,
      long time,
      long copied)
      implements Message {}

  /** The former {@code Configuration}. */
  record Members(
      Id from,
      Id to,
      long generation,
      List<Peer> voters,
      List<Peer> learners,
      Optional<Fence> fence,
      Optional<Merging> merging) {}

  /** The former {@code RecoveryFence}. */
  record Fence(long arc, Id from, Id to, long generation, List<Peer> former, long emptied) {}

  /** The former {@code ArcMarks}. */
  record Marks(
      long purgedIndex,
      long purgedVersion,
      Optional<RestoreMark> restore,
      Epochs reserved,
      boolean hasTransactions) {}

  /** The former {@code PastSplit}. */
  record Split(long index, long term, Members half) {}

  /** The former {@code PastMerge}. */
  record Merge(long left, long right, long index, long term, long number, Members whole) {}

  /** The former {@code RemovedReplica}. */
  record Removed(long generation, long term, long number, Optional<Merge> merge, List<Split> splits)
      implements Message {}

  /** The former {@code DiskReport.All}; {@code doubted} is an unresolved loss of the own disk. */
  record Disks(List<DiskReport> members, Optional<Disk> doubted, List<SpaceCharge> charges)
      implements Message {}

  /** The former {@code DiskState}. */
  record Disk(long bootId, long start, long sequence) {}

  /** The former {@code SetAsideReplica}, whose log holds pages instead of entries. */
  record SetAside(Arc range, Page header, long pages, Optional<String> last, boolean isComplete)
      implements Message {}

  /** The former {@code Entry.Rows}. */
  record Rows(
      long term,
      long time,
      List<Change> rows,
      List<Entry.RowGroup> groups,
      Optional<Marks> marks,
      boolean hasValue,
      boolean isDelete)
      implements Message {}

  /** The former {@code RowChange}. */
  record Change(Id id, String key, Bytes value, int flags) {}

  /** The former {@code BackupMessage.Content}. */
  record Page(long time, long wallClock, long version, int recoveries, List<Row> rows)
      implements Message {}

  /** The former {@code BackupMessage.Row}. */
  record Row(String key, Value value) {}

  /** The former {@code Stored}, as far as a page can hold it. */
  sealed interface Value extends Message {}

  /** A {@code StoredState} in a page, which has neither recent operations nor an intent. */
  record DetachedRecord(
      long index,
      long changed,
      long version,
      Optional<Bytes> value,
      long time,
      long expires,
      List<Never> done,
      long forgotten,
      Optional<String> contentType,
      long fence,
      Optional<Never> intent,
      @Added Optional<Attachment> attachment)
      implements Value {}

  /** The type of what is always absent. */
  record Never() {
    Never {
      throw new IllegalArgumentException("a page has no such field");
    }
  }

  /** The former {@code LedgerHead}. */
  record Head(
      long index,
      long first,
      long last,
      long total,
      long forgotten,
      Limits retention,
      LedgerEpochs epochs)
      implements Value {}

  /** The former {@code Retention}. */
  record Limits(int items, long bytes, Duration age) {}

  /** The former {@code LedgerItems}. */
  record Batch(
      long index,
      long first,
      List<OpId> ops,
      long time,
      long wallTime,
      long begin,
      List<Bytes> payloads)
      implements Value {}

  /** A {@code Stored.CollectionItem}, whose value is a record of a feature. */
  record Item(long index, Bytes value) implements Value {}

  /** The former {@code RequestRecord} of a deduplicated service. */
  record Request(long token, boolean isOver, long until, boolean isWithdrawn) implements Message {}

  /** The former {@code TokenCounter} of leases. */
  record TokenCounter(long last, int recoveries, boolean isRecovering) implements Message {}
}
