package io.kringle.replication.ledgers;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Shortens each append-only log (ledger) of an incomplete replica to its newest items without a
 * gap. A leader would take a gap for damage, which no other replica can repair. If the head counts
 * later items than are left, the ledger ends earlier, as on a replica that was behind.
 */
final class LedgerMender {
  private static final int CHUNK_BYTES = 1 << 20;

  private final ArcStorage.Batch batch;
  private final Codec codec;
  private Id ledger = Id.ZERO;
  private LedgerHead head = LedgerHead.NONE;

  /** The keys of the latest consecutive batches, their first item, and the last of them. */
  private final List<String> run = new ArrayList<>();

  private long first;
  private Optional<LedgerItems> newest = Optional.empty();

  /** According to the holds, whose row may be missing or of another age than the head. */
  private long heldFrom = LedgerHead.NOT_HELD;

  private LedgerMender(ArcStorage.Batch batch, Codec codec) {
    this.batch = batch;
    this.codec = codec;
  }

  /** Adds the changes to a batch. Blocks while it reads the whole arc. */
  static void mend(ReplicationContext node, Arc range, ArcStorage.Batch batch) {
    LedgerMender mender = new LedgerMender(batch, node.codec);
    node.storage.scanAll(range, Optional.empty(), CHUNK_BYTES).forEach(mender::visit);
    mender.finish();
  }

  private void visit(ArcStorage.StoredRecord row) {
    if (!row.id().equals(ledger)) {
      finish();
      ledger = row.id();
    }
    Stored value = RecordChecksum.open(codec, row.record()).orElse(null);
    if (value instanceof LedgerHead found) {
      head = found;
    } else if (value instanceof LedgerItems items) {
      visit(row.key(), items);
    } else if (value instanceof LedgerHead.Holds holds) {
      heldFrom = holds.heldFrom();
      LedgerHead.Holds mended = holds.endingAt(last());
      if (!mended.equals(holds)) {
        batch.putRecord(ledger, row.key(), RecordChecksum.close(codec, mended));
      }
    } else if (value instanceof LedgerItems.Receipt receipt && receipt.sequence() > last()) {
      batch.removeRecord(ledger, row.key());
    }
  }

  private void visit(String key, LedgerItems items) {
    long next = newest.map(before -> before.last() + 1).orElse(head.first());
    if (items.first() < next || items.last() > head.last()) {
      batch.removeRecord(ledger, key);
      return;
    }
    if (run.isEmpty() || items.first() != next) {
      dropRun();
      first = items.first();
    }
    run.add(key);
    newest = Optional.of(items);
  }

  /** Returns the number of the last item, once all batches have been visited. */
  private long last() {
    return newest.map(LedgerItems::last).orElse(head.last());
  }

  private void finish() {
    if (run.isEmpty()) {
      first = head.last() + 1;
    }
    LedgerHead ended =
        newest.filter(items -> items.last() < head.last()).map(head::endingWith).orElse(head);
    LedgerHead mended =
        first == head.first() ? ended : ended.trimmed(head.index(), first, head.index());
    mended = mended.holding(head.index(), Math.min(heldFrom, last() + 1));
    if (!mended.equals(head)) {
      batch.putRecord(ledger, StorageKeys.ofLedger(ledger), RecordChecksum.close(codec, mended));
    }
    heldFrom = LedgerHead.NOT_HELD;
    run.clear();
    newest = Optional.empty();
    head = LedgerHead.NONE;
  }

  private void dropRun() {
    run.forEach(key -> batch.removeRecord(ledger, key));
    run.clear();
  }
}
