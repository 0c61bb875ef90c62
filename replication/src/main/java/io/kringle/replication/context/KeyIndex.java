package io.kringle.replication.context;

import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.StorageReader;
import io.kringle.replication.context.BackgroundReads.Priority;
import io.kringle.replication.messages.SnapshotMessage;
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
 * other key, it also has the marker {@code STALE}. Both hold after every batch.
 */
public final class KeyIndex {

  /** The marker is a reserved key, which sorts after all others. */
  private static final String STALE = Names.RESERVED + "stale";

  private static final int CHUNK_KEYS = 500;

  /** Beyond this number of dropped arcs, every key is checked. */
  private static final int MAX_DROPPED = 16;

  private final ReplicationContext node;

  /** The arcs that may have keys without a record, and the next key to check. */
  private final List<Arc> dropped = new ArrayList<>();

  private String pruneFrom = "";
  private boolean isRunning;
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
    node.storage.keys(Names.RESERVED, "", markers::add);
    if (markers.contains(STALE)) {
      dropped.add(Arc.CIRCLE);
    }
  }

  /** Does not wait for the disk, because a needless pass over the index runs in the background. */
  private boolean mayHaveRecords(Arc arc) {
    return !node.storage.isCached(reader -> reader.scan(arc, Optional.empty(), 1))
        || !node.storage.scan(arc, Optional.empty(), 1).isEmpty();
  }

  /** Stores records that were copied from another replica. */
  public void putRecords(ArcStorage.Batch batch, List<SnapshotMessage.Item> items) {
    for (SnapshotMessage.Item item : items) {
      node.rowWritten(item.id());
      batch.putRecord(item.id(), item.key(), item.record());
      if (!add(batch, node.codec, item.key(), item.record())) {
        removeKey(batch, item.key());
      }
    }
  }

  /** Removes a record, whatever its state. */
  public void removeRecord(ArcStorage.Batch batch, Id id, String key) {
    batch.removeRecord(id, key);
    removeKey(batch, key);
  }

  private static void removeKey(ArcStorage.Batch batch, String key) {
    if (!StorageKeys.isReserved(key)) {
      batch.removeKey(key);
    }
  }

  /** Removes the records of an arc. Their keys are spread over the index, so they go later. */
  public void removeRecords(ArcStorage.Batch batch, Arc arc) {
    if (mayHaveRecords(arc)) {
      batch.putKey(STALE, 0);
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
    if (StorageKeys.isReserved(key)) {
      return false;
    }
    Optional<Stored> stored = RecordChecksum.open(codec, record);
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
