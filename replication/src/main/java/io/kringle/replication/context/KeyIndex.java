package io.kringle.replication.context;

import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.StorageReader;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Maintains a node's sorted index of the keys that have a value (ADR 41). In the background, it
 * removes the keys of dropped replicas.
 *
 * <p>Invariants: the index has every stored key with a value, an intent or an alarm. If it has a
 * key without a record, it also has the marker {@code STALE}. Both hold after every batch.
 */
public final class KeyIndex {

  /** The marker is a reserved key, which sorts after all others. */
  private static final String STALE = Names.RESERVED + "stale";

  private static final int CHUNK_KEYS = 500;
  private static final Duration BETWEEN_CHUNKS = Duration.ofMillis(2);

  /** Beyond this number of dropped arcs, every key is checked. */
  private static final int MAX_DROPPED = 16;

  private final ReplicationContext node;

  /** The arcs that may have keys without a record, and the next key to check. */
  private final List<Arc> dropped = new ArrayList<>();

  private String pruneFrom = "";
  private boolean isRunning;
  private boolean hasFailed;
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
      batch.putRecord(item.id(), item.key(), item.record());
      if (isIndexed(node.codec, item.key(), item.record())) {
        batch.putKey(item.key());
      } else {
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
      batch.putKey(STALE);
      boolean isFull = dropped.size() == MAX_DROPPED;
      if (isFull) {
        dropped.clear();
      }
      dropped.add(isFull ? Arc.CIRCLE : arc);
      pruneFrom = "";
    }
    batch.removeRecords(arc);
    node.unreadable.clear(arc, batch);
  }

  /**
   * Whether the index has the key of a record. A corrupt record counts, so that a scan finds the
   * damage instead of omitting the key.
   */
  public static boolean isIndexed(Codec codec, String key, Bytes record) {
    return !StorageKeys.isReserved(key)
        && RecordChecksum.open(codec, record).map(Stored::isInKeyIndex).orElse(true);
  }

  /** Starts the background work, if there is any. Called twice a second. */
  public void maintain() {
    if (!isRunning) {
      step();
    }
  }

  private void step() {
    isRunning = !hasFailed && !dropped.isEmpty() && node.acceptsBulkWrites();
    if (isRunning && prefetch.isReady(reader -> nextKeys(reader, key -> {}), this::step)) {
      ArcStorage.Batch batch = node.storage.batch();
      prune(batch);
      node.storage.commitReplayable(batch, result -> hasFailed |= !result.isOk());
      node.world.after(BETWEEN_CHUNKS, this::step);
    }
  }

  /** Returns the next keys, and passes those without a record to {@code stale}. */
  private List<String> nextKeys(StorageReader reader, Consumer<String> stale) {
    List<String> keys = new ArrayList<>();
    reader.keys(
        "",
        pruneFrom,
        key -> !StorageKeys.isReserved(key) && keys.add(key) && keys.size() < CHUNK_KEYS);
    for (String key : keys) {
      Id id = Id.ofKey(key);
      if (dropped.stream().anyMatch(arc -> arc.contains(id)) && reader.record(id, key).isEmpty()) {
        stale.accept(key);
      }
    }
    return keys;
  }

  /** Removes those of the next keys that have no record. */
  private void prune(ArcStorage.Batch batch) {
    List<String> keys = nextKeys(node.storage, batch::removeKey);
    if (keys.size() < CHUNK_KEYS) {
      batch.removeKey(STALE);
      dropped.clear();
    } else {
      pruneFrom = keys.get(keys.size() - 1) + '\0';
    }
  }
}
