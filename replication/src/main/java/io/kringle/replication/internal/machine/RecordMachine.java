package io.kringle.replication.internal.machine;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.Configuration;
import io.kringle.replication.messages.Entry;
import io.kringle.replication.messages.RecordMessage;
import io.kringle.replication.messages.StorageKeys;
import io.kringle.replication.messages.Stored;
import io.kringle.replication.messages.StoredState;
import io.kringle.replication.messages.TombstoneWatermark;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Applies log entries to records, the same way at every replica.
 *
 * <p>Records may be ahead of the log that is applied over them, after a restart or a snapshot: each
 * carries the index that touched it last, and entries up to that one are passed over. One that was
 * collected meanwhile is made again, maybe other than it was, and goes once more when its
 * collection is applied.
 *
 * <p>Applying is total: whatever an entry holds, also one that an older build took in and that none
 * takes in today, it has one result, the same at every replica. What belongs to no record is left
 * undone, and numbers that have come to their ends stay there.
 */
public final class RecordMachine {
  private final WriteBuffer buffer;
  private final LedgerMachine ledgers;
  private TombstoneWatermark watermark;

  /** What a key without a record has, above the floor. */
  private StoredState absent;

  public RecordMachine(ArcStorage storage, Codec codec, TombstoneWatermark watermark) {
    this.buffer = new WriteBuffer(storage, codec);
    this.ledgers = new LedgerMachine(buffer);
    this.watermark = watermark;
    this.absent = StoredState.absent(watermark);
  }

  /** The part that applies entries to ledgers. */
  public LedgerMachine ledgers() {
    return ledgers;
  }

  /** What is left of collected tombstones, as of the entries applied. */
  public TombstoneWatermark watermark() {
    return watermark;
  }

  /** A snapshot begins with this one. */
  public void reset(TombstoneWatermark ofSnapshot) {
    moveWatermark(ofSnapshot);
    buffer.clear();
  }

  private void moveWatermark(TombstoneWatermark to) {
    watermark = to;
    absent = StoredState.absent(to);
  }

  /** Whether a record may be there: it is of this arc, and the key is none of a ledger's. */
  private static boolean isRecordKey(Configuration configuration, Id id, String key) {
    return configuration.arc().contains(id) && !StorageKeys.isReserved(key);
  }

  /** What is stored under a key, as far as it is applied; empty if it is damaged. */
  public Optional<StoredState> read(Id id, String key) {
    return buffer.stored(StoredState.class, id, key).or(absent);
  }

  /**
   * As {@link #read}, for a write that is proposed next: the record is not read again when the
   * write is applied. Ends with {@link #forgetReadAhead}.
   */
  public Optional<StoredState> readAhead(Id id, String key) {
    return buffer.readAhead(StoredState.class, id, key).or(absent);
  }

  /** This node does not lead any more, so that records may change by other ways than by the log. */
  public void forgetReadAhead() {
    buffer.forgetReadAhead();
  }

  private Optional<StoredState> current(Id id, String key) {
    return buffer.find(StoredState.class, id, key).or(absent);
  }

  /**
   * Applies one write, to be stored by the next {@link #drain}.
   *
   * @return what became of it, or of its first try; empty if the record is damaged, and nothing was
   *     done
   */
  public Optional<ClientMessage.Reply> apply(
      long index, Entry.Put put, Configuration configuration) {
    String key = put.write().key();
    Id id = Id.ofKey(key);
    if (!isRecordKey(configuration, id, key)) {
      return Optional.of(ClientMessage.NotLeader.UNKNOWN);
    }
    return current(id, key).map(state -> apply(index, id, put, state));
  }

  private ClientMessage.Reply apply(long index, Id id, Entry.Put put, StoredState state) {
    Optional<WriteOutcome> earlier = state.outcomeOf(put.op());
    if (earlier.isPresent()) {
      return new RecordMessage.WriteReply(earlier.get(), index);
    }
    if (state.index() >= index || state.hasEnded(put.op())) {
      return new ClientMessage.Dropped();
    }
    StoredState before = state.asOf(put.time(), index);
    WriteOutcome outcome = before.evaluate(put.write().condition(), watermark);
    buffer.put(id, put.write().key(), before.after(index, put, outcome));
    return new RecordMessage.WriteReply(outcome, index);
  }

  /** Applies what becomes of some items of an item collection. */
  public ClientMessage.Reply apply(
      long index, Entry.ChangeCollection change, Configuration configuration) {
    Id collection = change.collection();
    if (!configuration.arc().contains(collection)) {
      return ClientMessage.NotLeader.UNKNOWN;
    }
    String position = StorageKeys.ofCollectionItem(collection, "");
    for (ItemCollections.Item item : change.puts()) {
      buffer.put(collection, position + item.key(), new Stored.CollectionItem(index, item.value()));
    }
    for (String key : change.removed()) {
      buffer.remove(collection, position + key);
    }
    return new RecordMessage.WriteReply(new WriteOutcome.Written(index, false), index);
  }

  /** Applies an expiry; whether the record is sound. */
  public boolean apply(long index, Entry.Expire expire, Configuration configuration) {
    Id id = Id.ofKey(expire.key());
    if (!isRecordKey(configuration, id, expire.key())) {
      return true;
    }
    Optional<StoredState> state = current(id, expire.key());
    state
        .filter(before -> before.index() < index && before.isExpired(expire.time()))
        .ifPresent(before -> buffer.put(id, expire.key(), before.asOf(expire.time(), index)));
    return state.isPresent();
  }

  /** Applies a collection. */
  public void apply(long index, Entry.Collect collect, Configuration configuration) {
    for (Entry.Tombstone tombstone : collect.tombstones()) {
      moveWatermark(watermark.raisedBy(tombstone));
      Id id = Id.ofKey(tombstone.key());
      if (!isRecordKey(configuration, id, tombstone.key())) {
        continue;
      }
      boolean isAhead = current(id, tombstone.key()).filter(s -> s.index() > index).isPresent();
      if (!isAhead) {
        buffer.remove(id, tombstone.key());
      }
    }
  }

  public boolean hasChanges() {
    return !buffer.isEmpty();
  }

  /**
   * Puts what was changed since the last time into a batch.
   *
   * @return what that is
   */
  public List<Touched> drain(ArcStorage.Batch batch) {
    List<Touched> touched = new ArrayList<>();
    buffer.drain(
        batch,
        (at, stored) -> {
          if (stored instanceof StoredState state) {
            touched.add(new Touched(at.key(), state));
          }
        });
    return touched;
  }

  /** A key with its record after entries were applied to it. */
  public record Touched(String key, StoredState state) {}
}
