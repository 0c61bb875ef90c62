package io.kringle.replication.ledgers;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Shortens each append-only log (ledger) of an incomplete replica to its newest items without a
 * gap. A leader would take a gap for damage, which no other replica can repair.
 */
final class LedgerMender {
  private static final int CHUNK_BYTES = 1 << 20;

  private final ArcStorage.Batch batch;
  private final Codec codec;
  private Id ledger = Id.ZERO;
  private LedgerHead head = LedgerHead.NONE;

  /** The keys of the latest consecutive batches, their first item, and the item after them. */
  private final List<String> run = new ArrayList<>();

  private long first;
  private long next;

  /** According to the holds, whose row may be missing or of another age than the head. */
  private long heldFrom = LedgerHead.NOT_HELD;

  private LedgerMender(ArcStorage.Batch batch, Codec codec) {
    this.batch = batch;
    this.codec = codec;
  }

  /** Adds the changes to a batch. Blocks while it reads the whole arc. */
  static void mend(Replica replica, ArcStorage.Batch batch) {
    LedgerMender mender = new LedgerMender(batch, replica.node.codec);
    replica
        .node
        .storage
        .scanAll(replica.range(), Optional.empty(), CHUNK_BYTES)
        .forEach(mender::visit);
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
    } else if (value instanceof LedgerHead.Holds holds) {
      heldFrom = holds.heldFrom();
    } else if (value instanceof LedgerItems.Receipt receipt && receipt.sequence() > head.last()) {
      batch.removeRecord(ledger, row.key());
    } else if (value instanceof LedgerItems items) {
      if (items.first() < head.first() || items.last() > head.last()) {
        batch.removeRecord(ledger, row.key());
        return;
      }
      if (run.isEmpty() || items.first() != next) {
        dropRun();
        first = items.first();
      }
      run.add(row.key());
      next = items.last() + 1;
    }
  }

  private void finish() {
    if (run.isEmpty() || next != head.last() + 1) {
      dropRun();
      first = head.last() + 1;
    }
    LedgerHead mended =
        first == head.first() ? head : head.trimmed(head.index(), first, head.index());
    mended = mended.holding(head.index(), Math.min(heldFrom, head.last() + 1));
    if (!mended.equals(head)) {
      batch.putRecord(ledger, StorageKeys.ofLedger(ledger), RecordChecksum.close(codec, mended));
    }
    heldFrom = LedgerHead.NOT_HELD;
    run.clear();
    head = LedgerHead.NONE;
  }

  private void dropRun() {
    run.forEach(key -> batch.removeRecord(ledger, key));
    run.clear();
  }
}
