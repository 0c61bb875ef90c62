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
  private final WriteBuffer draft;
  private final LedgerMachine ledgers;
  private TombstoneWatermark floor;

  /** What a key without a record has, above the floor. */
  private StoredState absent;

  public RecordMachine(ArcStorage storage, Codec codec, TombstoneWatermark floor) {
    this.draft = new WriteBuffer(storage, codec);
    this.ledgers = new LedgerMachine(draft);
    this.floor = floor;
    this.absent = StoredState.absent(floor);
  }

  /** The part that applies entries to ledgers. */
  public LedgerMachine ledgers() {
    return ledgers;
  }

  /** What is left of collected tombstones, as of the entries applied. */
  public TombstoneWatermark floor() {
    return floor;
  }

  /** A snapshot begins with this one. */
  public void reset(TombstoneWatermark ofSnapshot) {
    moveFloor(ofSnapshot);
    draft.clear();
  }

  private void moveFloor(TombstoneWatermark to) {
    floor = to;
    absent = StoredState.absent(to);
  }

  /** Whether a record may be there: it is of this arc, and the key is none of a ledger's. */
  private static boolean isPlace(Configuration configuration, Id id, String key) {
    return configuration.arc().contains(id) && !StorageKeys.isReserved(key);
  }

  /** What is stored under a key, as far as it is applied; empty if it is damaged. */
  public Optional<StoredState> read(Id id, String key) {
    return draft.stored(StoredState.class, id, key).or(absent);
  }

  /**
   * As {@link #read}, for a write that is proposed next: the record is not read again when the
   * write is applied. Ends with {@link #forgetReadAhead}.
   */
  public Optional<StoredState> readAhead(Id id, String key) {
    return draft.readAhead(StoredState.class, id, key).or(absent);
  }

  /** This node does not lead any more, so that records may change by other ways than by the log. */
  public void forgetReadAhead() {
    draft.forgetReadAhead();
  }

  private Optional<StoredState> current(Id id, String key) {
    return draft.find(StoredState.class, id, key).or(absent);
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
    if (!isPlace(configuration, id, key)) {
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
    WriteOutcome outcome = before.judge(put.write().condition(), floor);
    draft.put(id, put.write().key(), before.after(index, put, outcome));
    return new RecordMessage.WriteReply(outcome, index);
  }

  /** Applies what becomes of some items of an item collection. */
  public ClientMessage.Reply apply(
      long index, Entry.ChangeCollection change, Configuration configuration) {
    Id collection = change.collection();
    if (!configuration.arc().contains(collection)) {
      return ClientMessage.NotLeader.UNKNOWN;
    }
    String place = StorageKeys.ofCollectionItem(collection, "");
    for (ItemCollections.Item item : change.puts()) {
      draft.put(collection, place + item.key(), new Stored.CollectionItem(index, item.value()));
    }
    for (String key : change.removed()) {
      draft.remove(collection, place + key);
    }
    return new RecordMessage.WriteReply(new WriteOutcome.Written(index, false), index);
  }

  /** Applies an expiry; whether the record is sound. */
  public boolean apply(long index, Entry.Expire expire, Configuration configuration) {
    Id id = Id.ofKey(expire.key());
    if (!isPlace(configuration, id, expire.key())) {
      return true;
    }
    Optional<StoredState> state = current(id, expire.key());
    state
        .filter(before -> before.index() < index && before.isExpired(expire.time()))
        .ifPresent(before -> draft.put(id, expire.key(), before.asOf(expire.time(), index)));
    return state.isPresent();
  }

  /** Applies a collection. */
  public void apply(long index, Entry.Collect collect, Configuration configuration) {
    for (Entry.Tombstone tombstone : collect.tombstones()) {
      moveFloor(floor.raisedBy(tombstone));
      Id id = Id.ofKey(tombstone.key());
      if (!isPlace(configuration, id, tombstone.key())) {
        continue;
      }
      boolean isAhead = current(id, tombstone.key()).filter(s -> s.index() > index).isPresent();
      if (!isAhead) {
        draft.remove(id, tombstone.key());
      }
    }
  }

  public boolean hasChanges() {
    return !draft.isEmpty();
  }

  /**
   * Puts what was changed since the last time into a batch.
   *
   * @return what that is
   */
  public List<Touched> drain(ArcStorage.Batch batch) {
    List<Touched> touched = new ArrayList<>();
    draft.drain(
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
