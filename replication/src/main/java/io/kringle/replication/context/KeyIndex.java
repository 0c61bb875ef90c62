package io.kringle.replication.context;

import static io.kringle.replication.messages.stored.StorageKeys.STALE;
import static io.kringle.replication.messages.stored.StorageKeys.STALE_ENTRIES;

import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.StorageReader;
import io.kringle.replication.context.BackgroundReads.Priority;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.EntryWriter;
import io.kringle.replication.messages.stored.IndexEntries;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Maintains a node's sorted index of the keys that have a value (ADR 41). In the background, it
 * removes the keys of dropped replicas.
 *
 * <p>Invariants: the index has every stored key with a value, an intent or an alarm. If it has any
 * other key, it also has the marker {@code STALE}. Both hold after every batch. They hold likewise
 * for the {@linkplain IndexEntries entries of secondary indexes}, and {@code STALE_ENTRIES}.
 */
public final class KeyIndex {

  private static final int CHUNK_KEYS = 500;

  /** Beyond this number of dropped arcs, every key is checked. */
  private static final int MAX_DROPPED = 16;

  private final ReplicationContext node;

  /** The arcs that may have keys without a record, and the next key to check. */
  private final List<Arc> dropped = new ArrayList<>();

  private String pruneFrom = "";
  private boolean isRunning;
  private boolean hasEntries;

  /** Counts the changes outside the log that may have left stale entries; 0 once pruned. */
  private long entryDoubts;

  private boolean hasFailed;
  private Timer job = Timer.NONE;
  private final Prefetch prefetch;

  KeyIndex(ReplicationContext node) {
    this.node = node;
    this.prefetch = new Prefetch(node.storage);
  }

  /** Reads the marker, before anything is written. */
  public void load() {
    List<String> markers = new ArrayList<>();
    node.storage.keys(STALE, "", markers::add);
    node.storage.keys(
        IndexEntries.PREFIX,
        "",
        _ -> {
          hasEntries = true;
          return false;
        });
    entryDoubts = markers.contains(STALE_ENTRIES) ? 1 : 0;
    if (markers.contains(STALE)) {
      dropped.add(Arc.CIRCLE);
    }
  }

  /** Does not wait for the disk, because a needless pass over the index runs in the background. */
  private boolean mayHaveRecords(Arc arc) {
    return !node.storage.isCached(reader -> reader.scan(arc, Optional.empty(), 1))
        || !node.storage.scan(arc, Optional.empty(), 1).isEmpty();
  }

  /** Notes that the index has got an entry of a secondary index. */
  void entryAdded() {
    hasEntries = true;
  }

  /** Whether the index may have an entry of a secondary index. */
  public boolean hasEntries() {
    return hasEntries;
  }

  /** Returns a number that grows whenever entries may have become stale; 0 while none is. */
  public long entryDoubts() {
    return entryDoubts;
  }

  private void doubtEntries(ArcStorage.Batch batch) {
    if (hasEntries) {
      entryDoubts++;
      batch.putKey(STALE_ENTRIES, 0);
    }
  }

  /** Notes that this batch removes the last stale entry. It must not be a replayable one. */
  public void entriesPruned(ArcStorage.Batch batch) {
    entryDoubts = 0;
    batch.removeKey(STALE_ENTRIES);
  }

  /** Stores records that were copied from another replica. */
  public void putRecords(ArcStorage.Batch batch, List<SnapshotMessage.Item> items) {
    doubtEntries(batch);
    for (SnapshotMessage.Item item : items) {
      node.rowWritten(item.id());
      batch.putRecord(item.id(), item.key(), item.record());
      if (!StorageKeys.isReserved(item.key())) {
        Optional<Stored> stored = RecordChecksum.open(node.codec, item.record());
        hasEntries |= stored.filter(row -> !row.indexEntries().isEmpty()).isPresent();
        if (!add(batch, item.key(), stored)) {
          batch.removeKey(item.key());
        }
      }
    }
  }

  /** Removes a record, whatever its state. */
  public void removeRecord(ArcStorage.Batch batch, Id id, String key) {
    batch.removeRecord(id, key);
    if (!StorageKeys.isReserved(key)) {
      batch.removeKey(key);
      doubtEntries(batch);
    }
  }

  /** Removes the records of an arc. Their keys are spread over the index, so they go later. */
  public void removeRecords(ArcStorage.Batch batch, Arc arc) {
    if (mayHaveRecords(arc)) {
      batch.putKey(STALE, 0);
      doubtEntries(batch);
      boolean isFull = dropped.size() == MAX_DROPPED;
      if (isFull) {
        dropped.clear();
      }
      dropped.add(isFull ? Arc.CIRCLE : arc);
      pruneFrom = "";
      job.cancel();
      prefetch.cancel();
      isRunning = false;
    }
    batch.removeRecords(arc);
    node.unreadable.clear(arc, batch);
  }

  /**
   * Adds the key of a record if it belongs in the index, and returns whether it does. A corrupt
   * record counts, so that a scan finds the damage instead of omitting the key.
   */
  public static boolean add(ArcStorage.Batch batch, Codec codec, String key, Bytes record) {
    return !StorageKeys.isReserved(key) && add(batch, key, RecordChecksum.open(codec, record));
  }

  private static boolean add(ArcStorage.Batch batch, String key, Optional<Stored> stored) {
    stored.ifPresent(row -> EntryWriter.putEntries(key, row, batch));
    boolean belongs = stored.map(Stored::isInKeyIndex).orElse(true);
    if (belongs) {
      batch.putKey(key, stored.map(Stored::indexedUntil).orElse(Stored.UNCERTAIN));
    }
    return belongs;
  }

  /** Whether each key that the index has on an arc also has its record. */
  public boolean isExact(Arc arc) {
    return dropped.stream().noneMatch(arc::overlaps);
  }

  /** Starts the background work, if there is any. Called twice a second. */
  public void maintain() {
    if (!isRunning) {
      step();
    }
  }

  private void step() {
    isRunning = !hasFailed && !dropped.isEmpty() && node.acceptsBulkWrites();
    if (isRunning) {
      String from = pruneFrom;
      List<Arc> arcs = List.copyOf(dropped);
      job =
          node.background.submit(
              Priority.NORMAL,
              (reader, codec) -> Chunk.read(reader, codec, from, arcs),
              this::prune);
    }
  }

  /** The stale keys among some keys of the index, and where the others begin. */
  private record Chunk(List<String> stale, Optional<String> next) {

    static Chunk read(StorageReader reader, Codec codec, String from, List<Arc> arcs) {
      List<String> keys = new ArrayList<>();
      reader.keys(
          "",
          from,
          key -> !StorageKeys.isReserved(key) && keys.add(key) && keys.size() < CHUNK_KEYS);
      List<String> stale = new ArrayList<>();
      for (String key : keys) {
        Id id = Id.ofKey(key);
        if (arcs.stream().anyMatch(arc -> arc.contains(id)) && isStale(reader, codec, key)) {
          stale.add(key);
        }
      }
      return new Chunk(
          stale, keys.size() < CHUNK_KEYS ? Optional.empty() : Optional.of(keys.getLast() + '\0'));
    }

    /** A snapshot or a write may have brought a record since the chunk was read. */
    void forEachStillStale(StorageReader reader, Codec codec, Consumer<String> action) {
      stale.stream().filter(key -> isStale(reader, codec, key)).forEach(action);
    }

    /**
     * A log entry removes a key only if its leader had it. So a record without a value, such as a
     * tombstone, may have been stored under a key that is left from a dropped replica.
     */
    private static boolean isStale(StorageReader reader, Codec codec, String key) {
      return reader
          .record(Id.ofKey(key), key)
          .filter(row -> RecordChecksum.open(codec, row).map(Stored::isInKeyIndex).orElse(true))
          .isEmpty();
    }
  }

  private void prune(Chunk chunk) {
    if (!prefetch.isReady(
        reader -> chunk.forEachStillStale(reader, node.codec, key -> {}), () -> prune(chunk))) {
      return;
    }
    ArcStorage.Batch batch = node.storage.batch();
    chunk.forEachStillStale(node.storage, node.codec, batch::removeKey);
    Consumer<Result<Void>> written = result -> hasFailed |= !result.isOk();
    if (chunk.next().isPresent()) {
      pruneFrom = chunk.next().get();
      node.storage.commitReplayable(batch, written);
    } else {
      // Listings trust an index without the marker, so it must be the last to go in a crash too.
      batch.removeKey(STALE);
      dropped.clear();
      node.storage.commit(batch, written);
    }
    step();
  }
}
