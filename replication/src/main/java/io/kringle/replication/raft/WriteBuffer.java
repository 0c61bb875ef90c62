package io.kringle.replication.raft;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.StorageReader;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Buffers changes until the next batch is written to storage, and lets reads see them. */
public final class WriteBuffer {
  /** The maximum number and size of records that are cached between proposal and apply. */
  private static final int MAX_AHEAD = 1_024;

  private static final int MAX_AHEAD_BYTES = 4 * 1024;

  private final StorageReader storage;
  private final Codec codec;

  /** The pending changes; an empty value is a delete. */
  private Map<ArcStorage.RecordKey, Optional<Stored>> changed = new LinkedHashMap<>();

  /** The pending changes of the key index: whether each key now has a value. */
  private Map<String, Boolean> indexed = new LinkedHashMap<>();

  /**
   * The records that the leader has read for unapplied writes; an empty value is an absent record.
   * Invariant: each equals the stored record.
   */
  private final Map<ArcStorage.RecordKey, Optional<Stored>> ahead = new HashMap<>();

  public WriteBuffer(StorageReader storage, Codec codec) {
    this.storage = storage;
    this.codec = codec;
  }

  /** Returns an empty buffer that reads from elsewhere, for example in a dry run. */
  public WriteBuffer over(StorageReader reader) {
    return new WriteBuffer(reader, codec);
  }

  /** A stored value with its place. */
  public record Row(Id id, String key, Stored value) {}

  /** The result of a read: present, absent or corrupt. */
  public record Found<T>(Optional<T> value, boolean isDamaged) {
    static <T> Found<T> absent() {
      return new Found<>(Optional.empty(), false);
    }

    static <T> Found<T> damaged() {
      return new Found<>(Optional.empty(), true);
    }

    /** Returns the value, or {@code none} if it is absent; empty if it is corrupt. */
    public Optional<T> or(T none) {
      return isDamaged ? Optional.empty() : Optional.of(value.orElse(none));
    }
  }

  /** Reads from storage, ignoring pending changes. */
  public <T extends Stored> Found<T> stored(Class<T> type, Id id, String key) {
    return open(type, storage.record(id, key));
  }

  private <T extends Stored> Found<T> open(Class<T> type, Optional<Bytes> sealed) {
    return sealed
        .map(
            bytes ->
                RecordChecksum.open(codec, bytes)
                    .filter(type::isInstance)
                    .map(found -> new Found<>(Optional.of(type.cast(found)), false))
                    .orElseGet(Found::damaged))
        .orElseGet(Found::absent);
  }

  /** As {@link #stored}, but keeps the result for {@link #find}. */
  public <T extends Stored> Found<T> readAhead(Class<T> type, Id id, String key) {
    Optional<Bytes> sealed = storage.record(id, key);
    Found<T> found = open(type, sealed);
    if (!found.isDamaged() && sealed.filter(each -> each.size() > MAX_AHEAD_BYTES).isEmpty()) {
      if (ahead.size() >= MAX_AHEAD) {
        ahead.clear();
      }
      ahead.put(new ArcStorage.RecordKey(id, key), found.value().map(Stored.class::cast));
    }
    return found;
  }

  /** Drops the read-ahead after a step-down, as rows may then change outside the log. */
  public void forgetReadAhead() {
    ahead.clear();
  }

  /** Reads a value, including pending changes. */
  public <T extends Stored> Found<T> find(Class<T> type, Id id, String key) {
    ArcStorage.RecordKey at = new ArcStorage.RecordKey(id, key);
    Optional<Stored> known = changed.containsKey(at) ? changed.get(at) : ahead.remove(at);
    return known == null ? stored(type, id, key) : new Found<>(known.map(type::cast), false);
  }

  public void put(Id id, String key, Stored stored) {
    change(id, key, Optional.of(stored));
  }

  /** Replaces a row, and changes the key index to match. */
  public void replace(Id id, String key, Stored before, Stored after) {
    put(id, key, after);
    if (before.isInKeyIndex() != after.isInKeyIndex()) {
      indexed.put(key, after.isInKeyIndex());
    }
  }

  public void unindex(String key) {
    indexed.put(key, false);
  }

  public void remove(Id id, String key) {
    change(id, key, Optional.empty());
  }

  private void change(Id id, String key, Optional<Stored> stored) {
    ArcStorage.RecordKey at = new ArcStorage.RecordKey(id, key);
    changed.put(at, stored);
    ahead.remove(at);
  }

  boolean isEmpty() {
    return changed.isEmpty();
  }

  void clear() {
    changed.clear();
    indexed.clear();
    ahead.clear();
  }

  /** Moves all changes into a batch, and returns the rows that were put. */
  List<Row> drain(ArcStorage.Batch batch) {
    List<Row> put = new ArrayList<>();
    changed.forEach(
        (at, stored) ->
            stored.ifPresentOrElse(
                each -> {
                  batch.putRecord(at.id(), at.key(), RecordChecksum.close(codec, each));
                  put.add(new Row(at.id(), at.key(), each));
                },
                () -> batch.removeRecord(at.id(), at.key())));
    changed = new LinkedHashMap<>();
    if (!indexed.isEmpty()) {
      indexed.forEach(
          (key, hasValue) -> {
            if (hasValue) {
              batch.putKey(key);
            } else {
              batch.removeKey(key);
            }
          });
      indexed = new LinkedHashMap<>();
    }
    return put;
  }
}
