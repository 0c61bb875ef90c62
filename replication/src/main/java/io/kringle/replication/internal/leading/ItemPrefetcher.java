package io.kringle.replication.internal.leading;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.StorageReader;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Optional;

/** Reads the items that a collection's handler names, as part of a dry run. */
record ItemPrefetcher(StorageReader reader, Id collection) implements ItemCollections.Prefetcher {
  /** Returns the stored items of a collection after a key. */
  static List<ArcStorage.StoredRecord> scan(
      StorageReader reader, Id collection, String after, int maxBytes) {
    ArcStorage.RecordKey position =
        new ArcStorage.RecordKey(collection, StorageKeys.ofCollectionItem(collection, after));
    return reader.scan(new Arc(collection, collection.next()), Optional.of(position), maxBytes);
  }

  @Override
  public void item(String key) {
    reader.record(collection, StorageKeys.ofCollectionItem(collection, key));
  }

  @Override
  public boolean items(String after, int maxBytes) {
    long bytes = 0;
    for (ArcStorage.StoredRecord each : scan(reader, collection, after, maxBytes)) {
      bytes += each.key().length() + each.record().size();
    }
    // A page ends before the item that does not fit.
    return bytes > maxBytes / 2;
  }
}
