package io.kringle.replication.service.collections;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.replication.IncompleteItems;
import io.kringle.replication.ItemCollections.Change;
import io.kringle.replication.ItemCollections.Item;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.RowRead;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored.CollectionItem;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Lets each feature mend its collections in an incomplete replica that is set aside or continues
 * alone. It also gets the items back that an unfinished copy had removed. Disposable collections,
 * such as caches, are emptied instead.
 */
record CollectionMender(ReplicationContext node, CollectionHandlers handlers) {
  private static final int CHUNK_BYTES = 1 << 20;
  private static final Change NONE = new Change(List.of(), List.of());

  /** Adds the changes to a batch. Blocks while it reads the whole arc. */
  void mend(Arc range, ArcStorage.Batch batch) {
    Set<Id> collections = new LinkedHashSet<>();
    node.storage
        .scanAll(range, Optional.empty(), CHUNK_BYTES)
        .forEach(row -> {
          if (StorageKeys.isDisposable(row.id(), row.key())) {
            batch.removeRecord(row.id(), row.key());
          } else if (StorageKeys.keyOnCollection(row.key()).isPresent()) {
            collections.add(row.id());
          } else {
            StorageKeys.keyOfOutdatedItem(row.key()).ifPresent(key -> restore(row, key, batch));
          }
        });
    collections.forEach(collection -> write(collection, changes(collection), batch));
  }

  private void restore(StoredRecord outdated, String key, ArcStorage.Batch batch) {
    Id collection = outdated.id();
    batch.removeRecord(collection, outdated.key());
    if (current(collection, key).isEmpty()) {
      batch.putRecord(collection, StorageKeys.ofCollectionItem(collection, key), outdated.record());
    }
  }

  private Change changes(Id collection) {
    IncompleteItems items =
        new IncompleteItems(
            node.codec, key -> item(collection, key), prefix -> items(collection, prefix));
    return handlers.ask(
        collection,
        handler -> {
          handler.mend(items);
          return items.changes();
        },
        NONE);
  }

  private Optional<Bytes> current(Id collection, String key) {
    return node.storage.record(collection, StorageKeys.ofCollectionItem(collection, key));
  }

  private Optional<Bytes> item(Id collection, String key) {
    return open(
        current(collection, key)
            .or(() ->
                node.storage.record(collection, StorageKeys.ofOutdatedItem(collection, key))));
  }

  private Stream<Item> items(Id collection, String prefix) {
    return Stream.concat(
        scan(collection, StorageKeys.ofOutdatedItem(collection, ""), prefix)
            .filter(item -> current(collection, item.key()).isEmpty()),
        scan(collection, StorageKeys.ofCollectionItem(collection, ""), prefix));
  }

  /** Returns the items with a prefix, whose storage keys start with {@code head}. */
  private Stream<Item> scan(Id collection, String head, String prefix) {
    RecordKey after = new RecordKey(collection, head + prefix);
    return node.storage
        .scanAll(new Arc(collection, collection.next()), Optional.of(after), CHUNK_BYTES)
        .takeWhile(row -> row.key().startsWith(after.key()))
        .flatMap(row ->
            open(Optional.of(row.record()))
                .map(value -> new Item(row.key().substring(head.length()), value))
                .stream());
  }

  private Optional<Bytes> open(Optional<Bytes> row) {
    return RowRead.of(node.codec, CollectionItem.class, row).value().map(CollectionItem::value);
  }

  private void write(Id collection, Change change, ArcStorage.Batch batch) {
    for (Item item : change.puts()) {
      batch.putRecord(
          collection,
          StorageKeys.ofCollectionItem(collection, item.key()),
          RecordChecksum.close(node.codec, new CollectionItem(0, item.value())));
    }
    for (String key : change.removed()) {
      batch.removeRecord(collection, StorageKeys.ofCollectionItem(collection, key));
    }
  }
}
