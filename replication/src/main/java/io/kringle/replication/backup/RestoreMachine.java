package io.kringle.replication.backup;

import io.kringle.replication.Reads;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.AppliedState;
import io.kringle.replication.raft.Effects;
import io.kringle.replication.raft.StateMachine;
import io.kringle.replication.raft.WriteBuffer;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import java.util.Optional;

/** Applies the Raft log entries that restore a backup: its steps, and its rows. */
final class RestoreMachine implements StateMachine {
  private final AppliedState state;
  private final WriteBuffer buffer;
  private final Codec codec;

  RestoreMachine(AppliedState state, Codec codec) {
    this.state = state;
    this.buffer = state.rows;
    this.codec = codec;
  }

  @Override
  public boolean apply(long index, Entry entry, Arc arc, Effects effects) {
    if (entry instanceof Entry.RestoreRow restore) {
      effects.countValue(restore.value().size());
      return RecordChecksum.open(codec, restore.value())
          .map(value -> new BackupMessage.Row(restore.key(), value))
          .filter(row -> arc.contains(row.id()) && BackupRows.isValid(row))
          .map(row -> store(index, row, restore.mergedFrom()))
          .orElse(true);
    } else if (entry instanceof Entry.MarkRestore mark) {
      state.setMarks(state.marks().after(mark));
    }
    return true;
  }

  @Override
  public Optional<Reads> reads(Entry entry) {
    if (entry instanceof Entry.RestoreRow row) {
      Id id = StorageKeys.of(row.key()).id();
      String key = StorageKeys.isReserved(row.key()) ? StorageKeys.ofLedger(id) : row.key();
      return Optional.of(reader -> reader.record(id, key));
    }
    return Optional.empty();
  }

  /** Stores a row of a backup; returns false if the value that it replaces is corrupt. */
  private boolean store(long index, BackupMessage.Row row, long mergedFrom) {
    Id id = row.id();
    if (row.value() instanceof StoredState restored) {
      ArcMarks marks = state.marks();
      Optional<StoredState> found =
          buffer.find(StoredState.class, id, row.key()).or(StoredState.absent(marks));
      found
          .filter(before -> before.index() < index)
          .ifPresent(
              before ->
                  buffer.replace(
                      id,
                      row.key(),
                      before,
                      before.replacedBy(index, restored, mergedFrom, marks)));
      return found.isPresent();
    }
    if (row.value() instanceof Stored.CollectionItem item) {
      buffer.put(id, row.key(), new Stored.CollectionItem(index, item.value()));
      return true;
    }
    return storeInLedger(index, id, row);
  }

  /**
   * Stores a head or a batch of a backup; returns false if the stored head is corrupt. They arrive
   * in any order, so no ledger may be read until the restore is finished.
   */
  private boolean storeInLedger(long index, Id ledger, BackupMessage.Row row) {
    Optional<LedgerHead> found =
        buffer.find(LedgerHead.class, ledger, StorageKeys.ofLedger(ledger)).or(LedgerHead.NONE);
    if (found.isPresent() && found.get().index() < index) {
      if (row.value() instanceof LedgerItems items) {
        buffer.put(ledger, row.key(), items.at(index, items.time()));
      } else if (row.value() instanceof LedgerHead head) {
        buffer.put(
            ledger,
            row.key(),
            new LedgerHead(
                index,
                head.first(),
                head.last(),
                head.total(),
                0,
                head.retention(),
                head.epochs()));
      }
    }
    return found.isPresent();
  }
}
