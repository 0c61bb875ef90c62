package io.kringle.replication.records;

import io.kringle.common.Bytes;
import io.kringle.replication.Edit;
import io.kringle.replication.Reads;
import io.kringle.replication.StorageReader;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.AppliedState;
import io.kringle.replication.raft.Effects;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.raft.StateMachine;
import io.kringle.replication.raft.WriteBuffer;
import io.kringle.ring.Arc;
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
 * <p>Entries for no valid record are ignored, and numbers saturate.
 */
public final class RecordMachine implements StateMachine {
  private final AppliedState applied;
  private final WriteBuffer buffer;
  private final List<Listener> listeners;

  /** The state of a key without a record, under the marks {@code absentUnder}. */
  private StoredState absent;

  private ArcMarks absentUnder;

  public RecordMachine(AppliedState applied, List<Listener> listeners) {
    this.applied = applied;
    this.buffer = applied.rows;
    this.listeners = listeners;
    this.absentUnder = applied.marks();
    this.absent = StoredState.absent(absentUnder);
  }

  public static RecordMachine of(Replica replica) {
    return replica.state.machine(RecordMachine.class);
  }

  /** Returns the key of the one record that an entry writes, expires or restores. */
  public static Optional<String> keyOf(Entry entry) {
    if (entry instanceof Entry.Put put) {
      return Optional.of(put.write().key());
    } else if (entry instanceof Entry.Expire expire) {
      return Optional.of(expire.key());
    }
    return entry instanceof Entry.RestoreRow row && !StorageKeys.isReserved(row.key())
        ? Optional.of(row.key())
        : Optional.empty();
  }

  private StoredState absent() {
    if (!absentUnder.equals(applied.marks())) {
      absentUnder = applied.marks();
      absent = StoredState.absent(absentUnder);
    }
    return absent;
  }

  /** Whether the key is on this arc, and not reserved. */
  private static boolean isRecordKey(Arc arc, Id id, String key) {
    return arc.contains(id) && !StorageKeys.isReserved(key);
  }

  /** Returns the applied state of a key; empty if it is corrupt. */
  public Optional<StoredState> read(Id id, String key) {
    return buffer.stored(StoredState.class, id, key).or(absent());
  }

  /** Returns the applied state of a key as a reader sees it, which may be that of a dry run. */
  public Optional<StoredState> read(StorageReader reader, Id id, String key) {
    return buffer.over(reader).stored(StoredState.class, id, key).or(absent());
  }

  /** As {@link #read(Id, String)}, but keeps the record in memory until its write is applied. */
  public Optional<StoredState> readAhead(Id id, String key) {
    return buffer.readAhead(StoredState.class, id, key).or(absent());
  }

  private Optional<StoredState> current(Id id, String key) {
    return buffer.find(StoredState.class, id, key).or(absent());
  }

  @Override
  public boolean apply(long index, Entry entry, Arc arc, Effects effects) {
    if (entry instanceof Entry.Put put) {
      Optional<ClientMessage.Reply> reply = apply(index, put, arc);
      reply.ifPresent(each -> effects.reply(index, each));
      Write write = put.write();
      effects.countValue(
          write.edit().isPresent()
              ? FieldRanges.bytes(write)
              : write.value().map(Bytes::size).orElse(0));
      return reply.isPresent();
    } else if (entry instanceof Entry.Expire expire) {
      return apply(index, expire, arc);
    } else if (entry instanceof Entry.Collect collect) {
      apply(index, collect, arc);
      collect.tombstones().forEach(each -> effects.countValue(each.key().length()));
    }
    return true;
  }

  /**
   * Applies a write. Returns its outcome, or that of its first attempt; empty without effect if the
   * record is corrupt.
   */
  private Optional<ClientMessage.Reply> apply(long index, Entry.Put put, Arc arc) {
    boolean needsCut = put.write().is(Edit.Prepare.class) || put.write().is(Edit.Attach.class);
    if (needsCut && !applied.marks().hasTransactions()) {
      applied.setMarks(applied.marks().withTransactions());
    }
    String key = put.write().key();
    Id id = Id.ofKey(key);
    if (!isRecordKey(arc, id, key)) {
      return Optional.of(ClientMessage.NotLeader.UNKNOWN);
    }
    return current(id, key).map(state -> apply(index, id, put, state));
  }

  private ClientMessage.Reply apply(long index, Id id, Entry.Put put, StoredState state) {
    Optional<WriteOutcome> earlier = state.outcomeOf(put.op());
    if (earlier.isPresent()) {
      return new DataReply.WriteReply(earlier.get(), index);
    }
    if (state.index() >= index || state.hasEnded(put.op())) {
      return new ClientMessage.Dropped();
    }
    if (state.blocks(put.write())) {
      return new ClientMessage.Locked();
    }
    StoredState before = state.asOf(put.time(), index);
    WriteOutcome outcome = before.evaluate(put.write(), applied.marks());
    buffer.replace(id, put.write().key(), state, before.after(index, put, outcome));
    return new DataReply.WriteReply(outcome, index);
  }

  /** Applies an expiry; returns false if the record is corrupt. */
  private boolean apply(long index, Entry.Expire expire, Arc arc) {
    Id id = Id.ofKey(expire.key());
    if (!isRecordKey(arc, id, expire.key())) {
      return true;
    }
    Optional<StoredState> state = current(id, expire.key());
    state
        .filter(before -> before.index() < index && before.isExpired(expire.time()))
        .ifPresent(
            before -> buffer.replace(id, expire.key(), before, before.asOf(expire.time(), index)));
    return state.isPresent();
  }

  private void apply(long index, Entry.Collect collect, Arc arc) {
    for (Entry.Tombstone tombstone : collect.tombstones()) {
      applied.setMarks(applied.marks().raisedBy(tombstone));
      Id id = Id.ofKey(tombstone.key());
      if (!isRecordKey(arc, id, tombstone.key())) {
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

  @Override
  public void stored(List<WriteBuffer.Row> rows, Arc arc, Effects effects) {
    List<Touched> touched = new ArrayList<>();
    for (WriteBuffer.Row row : rows) {
      if (row.value() instanceof StoredState state) {
        touched.add(new Touched(row.key(), state));
      }
    }
    listeners.forEach(listener -> listener.changed(arc, touched));
    effects.of(Touched.class).addAll(touched);
  }

  @Override
  public Optional<Reads> reads(Entry entry) {
    if (entry instanceof Entry.Put put) {
      return Optional.of(reader -> load(reader, put.write().key()));
    } else if (entry instanceof Entry.Expire expire) {
      return Optional.of(reader -> load(reader, expire.key()));
    } else if (entry instanceof Entry.Collect collect) {
      return Optional.of(reader -> collect.tombstones().forEach(each -> load(reader, each.key())));
    }
    return Optional.empty();
  }

  private static void load(StorageReader reader, String key) {
    reader.record(Id.ofKey(key), key);
  }

  /** Receives the records that a replica, leader or not, has changed by applying entries. */
  public interface Listener {
    void changed(Arc arc, List<Touched> records);
  }

  /** A record that an applied entry has changed. */
  public record Touched(String key, StoredState state) {}
}
