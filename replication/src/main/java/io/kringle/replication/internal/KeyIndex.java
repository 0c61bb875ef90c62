package io.kringle.replication.internal;

import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.messages.RecordChecksum;
import io.kringle.replication.messages.StorageKeys;
import io.kringle.replication.messages.StoredState;
import io.kringle.ring.Arc;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Maintains a node's sorted index of the keys that have a value (ADR 41). In the background, it
 * builds the index for data from before 0.5.0, and removes the keys of dropped replicas.
 *
 * <p>Invariants: once the index is complete, it has every stored key with a value. If it has a key
 * without a record, it also has the marker {@code STALE}. Both hold after every batch.
 */
public final class KeyIndex {

  /** The markers are reserved keys, which sort after all others. */
  private static final String COMPLETE = Names.RESERVED + "complete";

  private static final String STALE = Names.RESERVED + "stale";

  /** Sorts after the keys of all ledger and collection items. */
  private static final String AFTER_ITEMS = Names.RESERVED + Names.RESERVED;

  private static final int CHUNK_BYTES = 128 * 1024;
  private static final int CHUNK_KEYS = 500;
  private static final Duration BETWEEN_CHUNKS = Duration.ofMillis(2);
  private static final long REPORT_NANOS = Duration.ofSeconds(10).toNanos();

  /** Beyond this number of dropped arcs, every key is checked. */
  private static final int MAX_DROPPED = 16;

  private final ReplicationContext node;

  /** The arcs that may have keys without a record, and the next key to check. */
  private final List<Arc> dropped = new ArrayList<>();

  private String pruneFrom = "";
  private Optional<ArcStorage.RecordKey> builtTo = Optional.empty();
  private long reportAt;
  private boolean isComplete;
  private boolean isMarkedComplete;
  private boolean isRunning;

  KeyIndex(ReplicationContext node) {
    this.node = node;
  }

  /** Reads the markers, before anything is written. */
  public void load() {
    List<String> markers = new ArrayList<>();
    node.storage.keys(Names.RESERVED, "", markers::add);
    isMarkedComplete = markers.contains(COMPLETE);
    isComplete = isMarkedComplete || !hasRecords(Arc.CIRCLE);
    reportAt = node.world.now();
    if (markers.contains(STALE)) {
      dropped.add(Arc.CIRCLE);
    }
  }

  /** Whether the index has every key with a value. */
  public boolean isComplete() {
    return isComplete;
  }

  private boolean hasRecords(Arc arc) {
    return !node.storage.scan(arc, Optional.empty(), 1).isEmpty();
  }

  /** Stores a record that was copied from another replica. */
  public void putRecord(ArcStorage.Batch batch, Id id, String key, Bytes record) {
    batch.putRecord(id, key, record);
    if (mayHaveValue(key, record)) {
      batch.putKey(key);
    } else {
      removeKey(batch, key);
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
    if (hasRecords(arc)) {
      batch.putKey(STALE);
      boolean isFull = dropped.size() == MAX_DROPPED;
      if (isFull) {
        dropped.clear();
      }
      dropped.add(isFull ? Arc.CIRCLE : arc);
      pruneFrom = "";
    }
    batch.removeRecords(arc);
  }

  /** A corrupt record counts, so that a scan finds the damage instead of omitting the key. */
  private boolean mayHaveValue(String key, Bytes record) {
    return !StorageKeys.isReserved(key)
        && RecordChecksum.open(node.codec, record)
            .map(stored -> stored instanceof StoredState state && state.value().isPresent())
            .orElse(true);
  }

  /** Starts the background work, if there is any. Called twice a second. */
  public void maintain() {
    if (!isRunning) {
      step();
    }
  }

  private void step() {
    isRunning = (!isMarkedComplete || !dropped.isEmpty()) && node.spaceLevel() != SpaceLevel.FULL;
    if (isRunning) {
      ArcStorage.Batch batch = node.storage.batch();
      Runnable advance = isMarkedComplete ? prune(batch) : build(batch);
      // After a failed write the work stays stopped, as the storage accepts no further batch.
      node.storage.commitReplayable(
          batch,
          result -> {
            if (result.isOk()) {
              advance.run();
              node.world.after(BETWEEN_CHUNKS, this::step);
            }
          });
    }
  }

  /** Adds the keys of the next chunk of records; returns what to do once they are written. */
  private Runnable build(ArcStorage.Batch batch) {
    List<ArcStorage.StoredRecord> chunk =
        isComplete ? List.of() : node.storage.scan(Arc.CIRCLE, builtTo, CHUNK_BYTES);
    if (chunk.isEmpty()) {
      batch.putKey(COMPLETE);
      return this::built;
    }
    chunk.stream()
        .filter(each -> mayHaveValue(each.key(), each.record()))
        .forEach(each -> batch.putKey(each.key()));
    ArcStorage.RecordKey last = ArcStorage.StoredRecord.lastKey(chunk);
    builtTo =
        Optional.of(
            StorageKeys.isReserved(last.key())
                ? new ArcStorage.RecordKey(last.id(), AFTER_ITEMS)
                : last);
    return () -> report(last.id());
  }

  private void report(Id reached) {
    if (node.world.now() - reportAt >= 0) {
      reportAt = node.world.now() + REPORT_NANOS;
      long percent = (reached.high() >>> Integer.SIZE) * 100 >>> Integer.SIZE;
      node.world.report(Event.of("key-index-building").with("percent", percent));
    }
  }

  private void built() {
    if (!isComplete) {
      node.world.report(Event.of("key-index-built"));
    }
    isComplete = true;
    isMarkedComplete = true;
  }

  /** Removes those of the next keys that have no record. */
  private Runnable prune(ArcStorage.Batch batch) {
    List<String> keys = new ArrayList<>();
    node.storage.keys(
        "",
        pruneFrom,
        key -> !StorageKeys.isReserved(key) && keys.add(key) && keys.size() < CHUNK_KEYS);
    for (String key : keys) {
      Id id = Id.ofKey(key);
      if (dropped.stream().anyMatch(arc -> arc.contains(id))
          && node.storage.record(id, key).isEmpty()) {
        batch.removeKey(key);
      }
    }
    if (keys.size() < CHUNK_KEYS) {
      batch.removeKey(STALE);
      dropped.clear();
    } else {
      pruneFrom = keys.get(keys.size() - 1) + '\0';
    }
    return () -> {};
  }
}
