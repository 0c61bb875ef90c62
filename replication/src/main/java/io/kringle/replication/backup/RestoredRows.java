package io.kringle.replication.backup;

import io.kringle.common.Bytes;
import io.kringle.common.Deduplication;
import io.kringle.common.FairShare;
import io.kringle.replication.ItemCollections.Change;
import io.kringle.replication.ItemCollections.Item;
import io.kringle.replication.Records;
import io.kringle.replication.StorageReader;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.Overlay;
import io.kringle.replication.arcs.leader.Proposals;
import io.kringle.replication.backup.BackupMessage.Row;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.CollectionClock;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.records.ProposedRecord;
import io.kringle.replication.records.RecordRows;
import io.kringle.replication.service.collections.ArcCollections;
import io.kringle.replication.service.collections.CollectionHandlers;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Optional;

/** Turns the rows of a backup into changes of a key range (arc), at its Raft leader. */
record RestoredRows(ArcLeader leader, CollectionHandlers handlers) {
  /** An upper bound of a ledger's row without its items, and of one item without its payload. */
  private static final int ROW_BYTES = 256;

  private static final int ITEM_BYTES = 32;

  /** Reads the records that a request replaces. */
  void dryRun(StorageReader reader, BackupMessage.WriteRows request) {
    request.rows().stream()
        .limit(BackupMessage.WriteRows.MAX_ROWS)
        .filter(row -> row.value() instanceof StoredState)
        .forEach(row -> RecordRows.load(leader.replica.node.codec, reader, row.id(), row.key()));
  }

  /**
   * Proposes a valid row; returns false if the record that it replaces is corrupt. The rows of a
   * ledger arrive in any order, so no ledger may be read until the restore is finished.
   */
  boolean propose(Row row, BackupMessage.WriteRows request) {
    Id id = row.id();
    Overlay overlay = leader.overlay;
    Stored value = converted(row, request, leader.replica.clock.now()).orElse(null);
    switch (value) {
      case StoredState restored -> {
        ProposedRecord record = ProposedRecord.read(leader, id, row.key()).orElse(null);
        if (record == null) {
          return false;
        }
        long index =
            overlay.reserve(
                record.maxBytes(
                    restored.value().map(Bytes::size).orElse(0) + restored.attachedBytes()));
        long mergedFrom = request.isMerge() ? ((StoredState) row.value()).version() : 0;
        StoredState next = record.state().replacedBy(index, restored, mergedFrom, overlay.marks());
        // In a merge, the ring has gone on, and has sent what was waiting then.
        record.replace(request.isMerge() ? next : next.withOutbox(restored.outbox()));
        // A recovery skips only the epochs that the marks know of.
        ArcMarks marks = overlay.marks().reaching(next.version());
        if (request.isMerge() && !marks.equals(overlay.marks())) {
          overlay.mark(marks);
        }
      }
      case Stored.CollectionItem item -> {
        String key = StorageKeys.keyOnCollection(row.key()).orElseThrow();
        ArcCollections.put(
            overlay, id, new Change(List.of(new Item(key, item.value())), List.of()));
      }
      case LedgerItems items -> {
        long index =
            overlay.take(ROW_BYTES + items.bytes() + (long) ITEM_BYTES * items.ops().size());
        overlay.put(id, row.key(), items.at(index, items.time()), 0);
      }
      case LedgerHead head -> {
        long index = overlay.take(ROW_BYTES + leader.replica.node.codec.encode(head).length);
        overlay.put(id, row.key(), head.restoredAt(index), 0);
      }
      case LedgerHead.Holds holds -> {
        long index = overlay.take(ROW_BYTES + FieldRanges.bytes(holds.ledger()) + holds.bytes());
        overlay.put(id, row.key(), holds.restoredAt(index), 0);
      }
      case LedgerItems.Receipt receipt ->
          overlay.put(id, row.key(), receipt.at(overlay.take(ROW_BYTES)), 0);
      case Stored.WriteReceipt(_, long fingerprint, WriteOutcome outcome, long expires) -> {
        long index = overlay.take(Stored.WriteReceipt.BYTES);
        overlay.put(
            id, row.key(), new Stored.WriteReceipt(index, fingerprint, outcome, expires), 0);
      }
      case LedgerItems.Upload upload ->
          overlay.put(id, row.key(), upload.at(overlay.take(ROW_BYTES), upload.time()), 0);
      case LedgerItems.Upload.Chunk chunk -> {
        long index = overlay.take(ROW_BYTES + chunk.bytes().size());
        overlay.put(
            id,
            row.key(),
            new LedgerItems.Upload.Chunk(index, chunk.upload(), chunk.number(), chunk.bytes()),
            0);
      }
      case null, default -> {
        return true;
      }
    }
    leader.proposals.charge(Proposals.Demand.DATA, FairShare.ANONYMOUS, 0, 0);
    return true;
  }

  /** Moves a row from the time of its old arc to the time {@code now} of this one. */
  private Optional<Stored> converted(Row row, BackupMessage.WriteRows request, long now) {
    long then = request.time();
    if (row.value() instanceof StoredState state) {
      long version = request.plan().versionBase();
      long left = Math.max(1, Math.min(state.expires() - then, Records.MAX_TTL.toMillis()));
      return Optional.of(
          state
              .detached(version, now, state.expires() == 0 ? 0 : now + left)
              .attached(state.attachment().map(attachment -> attachment.moved(then, now))));
    }
    if (row.value() instanceof LedgerItems items) {
      return Optional.of(items.at(0, items.time() - then + now));
    }
    if (row.value() instanceof LedgerItems.Receipt receipt) {
      return Optional.of(receipt.restored(now - then + Deduplication.RESTORE_EXTENSION.toMillis()));
    }
    if (row.value()
        instanceof Stored.WriteReceipt(_, long fingerprint, WriteOutcome outcome, long expires)) {
      long extended = expires - then + now + Deduplication.RESTORE_EXTENSION.toMillis();
      return Optional.of(new Stored.WriteReceipt(0, fingerprint, outcome, extended));
    }
    if (row.value() instanceof LedgerItems.Upload upload) {
      return Optional.of(upload.at(0, upload.time() - then + now));
    }
    if (!(row.value() instanceof Stored.CollectionItem item)) {
      return Optional.of(row.value());
    }
    if (CollectionClock.isClock(row.key())) {
      return Optional.of(
          BackupRows.clock(row.id(), CollectionClock.offset(item.value()) + then - now).value());
    }
    Item original = new Item(StorageKeys.keyOnCollection(row.key()).orElseThrow(), item.value());
    return handlers
        .ask(row.id(), handler -> handler.restoredValue(original), Optional.of(item.value()))
        .map(value -> new Stored.CollectionItem(0, value));
  }
}
