package io.kringle.replication.service.collections;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.replication.StorageReader;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Optional;

/**
 * Reads the items of replicated sorted maps (collections) from this node's storage. During a dry
 * run it reads only what is in memory, so a handler names the items of a step by calling the code
 * that will read them.
 */
public final class ItemReader {

  private static final int MAX_READ_AHEAD_BYTES = 2 << 20;

  private final StorageReader storage;
  private final EmptyShards emptyShards;
  private StorageReader source;
  private boolean isDryRun;

  /** The end of the latest page of a dry run, and the size of the pages that led up to it. */
  private Optional<RecordKey> pageEnd = Optional.empty();

  private long sequentialBytes;

  ItemReader(StorageReader storage, EmptyShards emptyShards) {
    this.storage = storage;
    this.emptyShards = emptyShards;
    this.source = storage;
  }

  /** Whether an item that seems absent may exist, so that no conclusion may be remembered. */
  public boolean isDryRun() {
    return isDryRun;
  }

  /** Returns the stored row of an item. */
  Optional<Bytes> get(Id collection, String key) {
    return emptyShards.contains(collection)
        ? Optional.empty()
        : source.record(collection, StorageKeys.ofCollectionItem(collection, key));
  }

  /** Runs code that only reads, against the cache of a dry run. */
  // Justification for the broad catch: a defect in one feature must not stop the node.
  @SuppressWarnings("IllegalCatch")
  public void dryRun(StorageReader cache, Runnable reads) {
    source = cache;
    isDryRun = true;
    try {
      reads.run();
    } catch (Throwable ignored) {
      // The step itself meets the unreadable item, and reports it.
    } finally {
      source = storage;
      isDryRun = false;
      pageEnd = Optional.empty();
    }
  }

  /** Returns the stored items of a collection after a key. */
  public List<StoredRecord> scan(Id collection, String after, int maxBytes) {
    if (emptyShards.contains(collection)) {
      return List.of();
    }
    Arc only = new Arc(collection, collection.next());
    Optional<RecordKey> start =
        Optional.of(new RecordKey(collection, StorageKeys.ofCollectionItem(collection, after)));
    List<StoredRecord> page = source.scan(only, start, maxBytes);
    if (isDryRun) {
      readAhead(only, start, page);
    }
    return page;
  }

  /**
   * A dry run ends at its first missing page. The longer it has read on, the more is loaded there,
   * so that a long range takes few rounds.
   */
  private void readAhead(Arc only, Optional<RecordKey> start, List<StoredRecord> page) {
    if (!start.equals(pageEnd)) {
      sequentialBytes = 0;
    }
    if (page.isEmpty()) {
      pageEnd = Optional.empty();
      if (sequentialBytes > 0) {
        source.scan(only, start, (int) Math.min(MAX_READ_AHEAD_BYTES, 2 * sequentialBytes));
      }
    } else {
      pageEnd = Optional.of(StoredRecord.lastKey(page));
      sequentialBytes += page.stream().mapToLong(each -> each.record().size()).sum();
    }
  }
}
