package io.kringle.replication.messages.stored;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.ItemCollections;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;

/** Turns the changes of a Raft log entry into changes of the storage. */
public final class EntryWriter {
  private EntryWriter() {}

  /** Adds the changes within a range to a batch, and returns their approximate size. */
  public static int write(
      Entry.Rows entry, long index, Arc range, Codec codec, ArcStorage.Batch batch) {
    int bytes = 0;
    for (int i = 0; i < entry.rows().size(); i++) {
      RowChange row = entry.rows().get(i);
      bytes += range.contains(row.id()) ? write(row, codec, batch) : 0;
    }
    for (int i = 0; i < entry.groups().size(); i++) {
      Entry.RowGroup group = entry.groups().get(i);
      bytes += range.contains(group.id()) ? write(group, index, codec, batch) : 0;
    }
    return bytes;
  }

  private static int write(RowChange row, Codec codec, ArcStorage.Batch batch) {
    if (row.value().size() == 0) {
      batch.removeRecord(row.id(), row.key());
    } else {
      batch.putRecord(row.id(), row.key(), row.value());
    }
    if (row.has(RowChange.INDEXED)) {
      batch.putKey(row.key(), row.indexedUntil());
    } else if (row.has(RowChange.UNINDEXED)) {
      batch.removeKey(row.key());
    }
    for (int i = 0; i < row.lostEntries().size(); i++) {
      batch.removeKey(IndexEntries.key(row.lostEntries().get(i), row.key()));
    }
    if (row.has(RowChange.NEW_ENTRIES)) {
      RecordChecksum.open(codec, row.value()).ifPresent(it -> putEntries(row.key(), it, batch));
    }
    return Id.BYTES + row.key().length() + row.value().size();
  }

  /** Adds the entries that a row has in secondary indexes to the key index. */
  public static void putEntries(String key, Stored row, ArcStorage.Batch batch) {
    long until = row.entriesUntil();
    row.indexEntries().forEach(entry -> batch.putKey(IndexEntries.key(entry, key), until));
  }

  private static int write(Entry.RowGroup group, long index, Codec codec, ArcStorage.Batch batch) {
    String prefix = StorageKeys.ofCollectionItem(group.id(), "");
    int bytes = 0;
    for (ItemCollections.Item item : group.puts()) {
      Stored stored = new Stored.CollectionItem(index, item.value());
      batch.putRecord(group.id(), prefix + item.key(), RecordChecksum.close(codec, stored));
      bytes += item.key().length() + item.value().size();
    }
    for (String key : group.removed()) {
      batch.removeRecord(group.id(), prefix + key);
      bytes += key.length();
    }
    return bytes;
  }
}
