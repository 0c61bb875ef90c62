package io.kringle.node.formats;

import io.kringle.common.Bytes;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.backup.SetAsideReplica;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.CollectionClock;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.DiskReport;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.PastMerge;
import io.kringle.replication.messages.stored.PastSplit;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.replication.messages.stored.RemovedReplica;
import io.kringle.replication.messages.stored.RowChange;
import io.kringle.ring.Message;
import java.util.List;
import java.util.Optional;

/** Converts the metadata and the logs of the replicas of format 1. Not thread-safe. */
record Format1Replicas(Format1 format1, Format1Rows rows) {

  /** Converts the metadata that is stored under the number of an arc. */
  Message meta(long arc, Bytes stored) {
    return switch (format1.decode(stored).orElse(null)) {
      case Format1.Replica it ->
          new ArcMeta(
              configuration(it.configuration()),
              it.term(),
              it.vote(),
              it.base(),
              it.baseTerm(),
              List.of(),
              it.applied(),
              it.installing(),
              it.cursor(),
              splits(arc, it.splits()),
              marks(it.marks()),
              it.time(),
              it.copied(),
              // A snapshot used to begin by removing the earlier records.
              ArcMeta.Age.NONE);
      case Format1.Removed it ->
          new RemovedReplica(
              it.generation(),
              it.term(),
              it.number(),
              it.merge().map(Format1Replicas::merge),
              splits(arc, it.splits()),
              Optional.empty());
      case Format1.Disks it -> new DiskReport.All(it.members(), it.charges());
      case Format1.SetAside it ->
          new SetAsideReplica(
              it.range(), rows.page(it.header()), it.pages(), it.last(), it.isComplete(), false, 0);
      case null, default -> throw UnknownFormatException.unreadable("the metadata of a replica");
    };
  }

  /** Converts an entry of an arc's log, or a page of a replica that is set aside. */
  Message entry(long arc, long index, Bytes stored) {
    return switch (format1.decode(stored).orElse(null)) {
      case Format1.Rows it ->
          new Entry.Rows(
              it.term(),
              it.time(),
              it.rows().stream().map(this::change).toList(),
              it.groups().stream().map(this::group).toList(),
              it.marks().map(Format1Replicas::marks),
              it.hasValue(),
              it.isDelete());
      case Entry.Split it -> new Entry.Split(it.term(), it.at(), newArc(arc, index));
      case Entry.CommitMerge it ->
          new Entry.CommitMerge(
              it.term(),
              it.right(),
              it.prepared(),
              it.preparedTerm(),
              it.to(),
              it.generation(),
              newArc(arc, index));
      case Entry unchanged -> unchanged;
      case Format1.Page it -> rows.page(it);
      case null, default -> throw UnknownFormatException.unreadable("a log entry");
    };
  }

  /** The key index now has each key's expiry, so any write of an indexed key may change it. */
  private RowChange change(Format1.Change change) {
    if (change.value().size() == 0) {
      return new RowChange(change.id(), change.key(), change.value(), change.flags(), 0);
    }
    Format1Rows.Converted converted = rows.sealed(change.key(), change.value());
    Optional<Long> indexedUntil = converted.indexedUntil();
    int flags = change.flags() | (indexedUntil.isPresent() ? RowChange.INDEXED : 0);
    return new RowChange(
        change.id(), change.key(), converted.row(), flags, indexedUntil.orElse(0L));
  }

  private Entry.RowGroup group(Entry.RowGroup group) {
    return new Entry.RowGroup(
        group.id(), group.puts().stream().map(this::item).toList(), group.removed());
  }

  private ItemCollections.Item item(ItemCollections.Item item) {
    return item.key().equals(CollectionClock.KEY)
        ? item
        : new ItemCollections.Item(item.key(), rows.item(item.value()));
  }

  private static Configuration configuration(Format1.Members members) {
    return new Configuration(
        members.from(),
        members.to(),
        members.generation(),
        members.voters(),
        members.learners(),
        members.fence().map(Format1Replicas::fence),
        members.merging());
  }

  /** Without a known log, a former member that returns sets its data aside, as it did before. */
  private static RecoveryFence fence(Format1.Fence it) {
    return new RecoveryFence(
        it.arc(), it.from(), it.to(), it.generation(), it.former(), it.emptied(), 0, 0, List.of());
  }

  private static ArcMarks marks(Format1.Marks it) {
    return new ArcMarks(
        it.purgedIndex(),
        it.purgedVersion(),
        it.restore(),
        it.reserved(),
        it.hasTransactions(),
        0,
        0,
        List.of());
  }

  private static List<PastSplit> splits(long arc, List<Format1.Split> splits) {
    return splits.stream()
        .map(it ->
            new PastSplit(it.index(), it.term(), configuration(it.half()), newArc(arc, it.index())))
        .toList();
  }

  private static PastMerge merge(Format1.Merge it) {
    return new PastMerge(
        it.left(), it.right(), it.index(), it.term(), it.number(), configuration(it.whole()));
  }

  /**
   * Returns the number that format 1 gave the arc that an entry splits off or merges into. A
   * replica that applies the entry only after the upgrade must use the same one as those that were
   * faster.
   */
  private static long newArc(long arc, long index) {
    long mixed = (arc ^ index * 0x9E3779B97F4A7C15L) + 0x9E3779B97F4A7C15L;
    mixed = (mixed ^ mixed >>> 30) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
    return mixed ^ mixed >>> 31;
  }
}
