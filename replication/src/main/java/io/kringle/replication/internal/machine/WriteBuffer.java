package io.kringle.replication.internal.machine;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.messages.RecordChecksum;
import io.kringle.replication.messages.Stored;
import io.kringle.ring.Bytes;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** What is stored, under what is to be stored by the next batch. */
public final class WriteBuffer {
  /** So many records are kept from a proposal to its application, none larger than this. */
  private static final int MAX_AHEAD = 1_024;

  private static final int MAX_AHEAD_BYTES = 4 * 1024;

  private final ArcStorage storage;
  private final Codec codec;

  /** What is to be stored; empty: nothing. */
  private Map<ArcStorage.RecordKey, Optional<Stored>> changed = new LinkedHashMap<>();

  /**
   * Records that the leader has read for writes which are not applied yet; empty: there is none.
   *
   * <p>Invariant: each is what is stored.
   */
  private final Map<ArcStorage.RecordKey, Optional<Stored>> ahead = new HashMap<>();

  public WriteBuffer(ArcStorage storage, Codec codec) {
    this.storage = storage;
    this.codec = codec;
  }

  /** Something of this type, which may be there or not; or it is damaged. */
  public record Found<T>(Optional<T> value, boolean isDamaged) {
    static <T> Found<T> absent() {
      return new Found<>(Optional.empty(), false);
    }

    static <T> Found<T> damaged() {
      return new Found<>(Optional.empty(), true);
    }

    /** With {@code none} where nothing is; empty if it is damaged. */
    public Optional<T> or(T none) {
      return isDamaged ? Optional.empty() : Optional.of(value.orElse(none));
    }
  }

  /** What is stored already. */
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

  /** As {@link #stored}, and {@link #find} will not have to read it again. */
  <T extends Stored> Found<T> readAhead(Class<T> type, Id id, String key) {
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

  /** Others may change what is stored from now on. */
  void forgetReadAhead() {
    ahead.clear();
  }

  /** What will be stored. */
  <T extends Stored> Found<T> find(Class<T> type, Id id, String key) {
    ArcStorage.RecordKey at = new ArcStorage.RecordKey(id, key);
    Optional<Stored> known = changed.containsKey(at) ? changed.get(at) : ahead.remove(at);
    return known == null ? stored(type, id, key) : new Found<>(known.map(type::cast), false);
  }

  void put(Id id, String key, Stored stored) {
    change(id, key, Optional.of(stored));
  }

  void remove(Id id, String key) {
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
    ahead.clear();
  }

  /** Puts everything into a batch, and tells what is to be there. */
  void drain(ArcStorage.Batch batch, BiConsumer<ArcStorage.RecordKey, Stored> put) {
    changed.forEach(
        (at, stored) ->
            stored.ifPresentOrElse(
                each -> {
                  batch.putRecord(at.id(), at.key(), RecordChecksum.close(codec, each));
                  put.accept(at, each);
                },
                () -> batch.removeRecord(at.id(), at.key())));
    changed = new LinkedHashMap<>();
  }
}
