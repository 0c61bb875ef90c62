package io.kringle.replication.internal.machine;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.Edit;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.StorageReader;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.messages.BackupMessage;
import io.kringle.replication.messages.BackupRows;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.RecordMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.messages.stored.TombstoneWatermark;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The deterministic state machine that applies Raft log entries to key-value records.
 *
 * <p>After a restart or snapshot, records may be ahead of the log that is replayed over them. Each
 * record stores the index of its last change, and skips entries up to that index. A record that was
 * collected meanwhile is recreated, possibly differently, and removed again by its collection.
 *
 * <p>Applying is total: any entry, even an invalid one, has the same result at every replica.
 * Entries for no valid record are ignored, and numbers saturate.
 */
public final class RecordMachine {
  private final Codec codec;
  private final WriteBuffer buffer;
  public final LedgerMachine ledgers;
  private TombstoneWatermark watermark;

  /** The state of a key without a record, under the current watermark. */
  private StoredState absent;

  public RecordMachine(ArcStorage storage, Codec codec, TombstoneWatermark watermark) {
    this.codec = codec;
    this.buffer = new WriteBuffer(storage, codec);
    this.ledgers = new LedgerMachine(buffer);
    this.watermark = watermark;
    this.absent = StoredState.absent(watermark);
  }

  /** Returns the watermark of the collected tombstones, as applied. */
  public TombstoneWatermark watermark() {
    return watermark;
  }

  /** Starts over with the watermark of a snapshot. */
  public void reset(TombstoneWatermark ofSnapshot) {
    moveWatermark(ofSnapshot);
    buffer.clear();
  }

  private void moveWatermark(TombstoneWatermark to) {
    watermark = to;
    absent = StoredState.absent(to);
  }

  /** Whether the key is on this arc, and not reserved. */
  private static boolean isRecordKey(Configuration configuration, Id id, String key) {
    return configuration.arc().contains(id) && !StorageKeys.isReserved(key);
  }

  /** Returns the applied state of a key; empty if it is corrupt. */
  public Optional<StoredState> read(Id id, String key) {
    return buffer.stored(StoredState.class, id, key).or(absent);
  }

  /** Returns the applied state of a key as a reader sees it, which may be that of a dry run. */
  public Optional<StoredState> read(StorageReader reader, Id id, String key) {
    return new WriteBuffer(reader, codec).stored(StoredState.class, id, key).or(absent);
  }

  /** As {@link #read(Id, String)}, but caches the record until its write is applied. */
  public Optional<StoredState> readAhead(Id id, String key) {
    return buffer.readAhead(StoredState.class, id, key).or(absent);
  }

  /** Drops the read-ahead after a step-down, as records may then change outside the log. */
  public void forgetReadAhead() {
    buffer.forgetReadAhead();
  }

  private Optional<StoredState> current(Id id, String key) {
    return buffer.find(StoredState.class, id, key).or(absent);
  }

  /**
   * Applies a write, which the next {@link #drain} stores. Returns its outcome, or that of its
   * first attempt; empty without effect if the record is corrupt.
   */
  public Optional<ClientMessage.Reply> apply(
      long index, Entry.Put put, Configuration configuration) {
    boolean needsCut = put.write().is(Edit.Prepare.class) || put.write().is(Edit.Attach.class);
    if (needsCut && !watermark.hasTransactions()) {
      moveWatermark(watermark.withTransactions());
    }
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
    if (state.blocks(put.write())) {
      return new ClientMessage.Locked();
    }
    StoredState before = state.asOf(put.time(), index);
    WriteOutcome outcome = before.evaluate(put.write(), watermark);
    buffer.replace(id, put.write().key(), state, before.after(index, put, outcome));
    return new RecordMessage.WriteReply(outcome, index);
  }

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

  /** Applies an expiry; returns false if the record is corrupt. */
  public boolean apply(long index, Entry.Expire expire, Configuration configuration) {
    Id id = Id.ofKey(expire.key());
    if (!isRecordKey(configuration, id, expire.key())) {
      return true;
    }
    Optional<StoredState> state = current(id, expire.key());
    state
        .filter(before -> before.index() < index && before.isExpired(expire.time()))
        .ifPresent(
            before -> buffer.replace(id, expire.key(), before, before.asOf(expire.time(), index)));
    return state.isPresent();
  }

  public void apply(long index, Entry.Collect collect, Configuration configuration) {
    for (Entry.Tombstone tombstone : collect.tombstones()) {
      moveWatermark(watermark.raisedBy(tombstone));
      Id id = Id.ofKey(tombstone.key());
      if (!isRecordKey(configuration, id, tombstone.key())) {
        continue;
      }
      Optional<StoredState> state = current(id, tombstone.key());
      if (state.filter(each -> each.index() > index).isEmpty()) {
        // A corrupt record, or one that a replay has recreated, may be in the key index.
        if (state.filter(each -> !each.isInKeyIndex()).isEmpty()) {
          buffer.unindex(tombstone.key());
        }
        buffer.remove(id, tombstone.key());
      }
    }
  }

  public void apply(Entry.MarkRestore mark) {
    moveWatermark(watermark.after(mark));
  }

  /** Stores a row of a backup; returns false if the value that it replaces is corrupt. */
  public boolean apply(
      long index, BackupMessage.Row row, long mergedFrom, Configuration configuration) {
    Id id = row.id();
    if (!configuration.arc().contains(id) || !BackupRows.isValid(row)) {
      return true;
    }
    if (row.value() instanceof StoredState restored) {
      Optional<StoredState> state = current(id, row.key());
      state
          .filter(before -> before.index() < index)
          .ifPresent(
              before ->
                  buffer.replace(
                      id,
                      row.key(),
                      before,
                      before.replacedBy(index, restored, mergedFrom, watermark)));
      return state.isPresent();
    }
    if (row.value() instanceof Stored.CollectionItem item) {
      buffer.put(id, row.key(), new Stored.CollectionItem(index, item.value()));
      return true;
    }
    return ledgers.restore(index, id, row);
  }

  public boolean hasChanges() {
    return !buffer.isEmpty();
  }

  /** Adds the changes since the last call to a batch, and returns the changed records. */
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

  /** A record that an applied entry has changed. */
  public record Touched(String key, StoredState state) {}
}
