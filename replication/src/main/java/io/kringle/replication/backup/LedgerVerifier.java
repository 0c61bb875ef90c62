package io.kringle.replication.backup;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.StorageReader;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Optional;

/**
 * Verifies after a restore, a chunk at a time, that each append-only log (ledger) has exactly the
 * items that its head retains. A replica takes a missing item for damage to its own storage, so
 * with the same gap on all replicas, each leader would resign and the whole arc would stay
 * unavailable.
 */
final class LedgerVerifier {
  private static final int CHUNK_BYTES = 1024 * 1024;

  private final Replica replica;
  private final Arc range;
  private Optional<ArcStorage.RecordKey> cursor = Optional.empty();
  private Optional<Id> broken = Optional.empty();
  private boolean isComplete;

  /** The ledger at the cursor, its head, and the number at which its next batch must start. */
  private Id ledger = Id.ZERO;

  private LedgerHead head = LedgerHead.NONE;
  private long next = head.first();

  LedgerVerifier(Replica replica) {
    this.replica = replica;
    this.range = replica.range();
  }

  /** Returns whether the arc has been neither split nor merged since the start. */
  boolean isCurrent() {
    return range.equals(replica.range());
  }

  List<ArcStorage.StoredRecord> nextChunk(StorageReader reader) {
    return reader.scan(range, cursor, CHUNK_BYTES);
  }

  /** Verifies the next chunk, and returns whether the result is final. */
  boolean advance() {
    if (!isComplete && broken.isEmpty()) {
      List<ArcStorage.StoredRecord> chunk = nextChunk(replica.node.storage);
      if (chunk.isEmpty()) {
        begin(Id.ZERO, LedgerHead.NONE);
        isComplete = true;
      } else if (chunk.stream().allMatch(this::visit)) {
        cursor = Optional.of(ArcStorage.StoredRecord.lastKey(chunk));
      }
    }
    return isComplete || broken.isPresent();
  }

  /** Returns a ledger whose items do not match its head. */
  Optional<Id> broken() {
    return broken;
  }

  /**
   * Returns false if the row is corrupt, which is a fault of this replica and not of the backup.
   */
  private boolean visit(ArcStorage.StoredRecord row) {
    if (!row.key().startsWith(StorageKeys.ofLedger(row.id()))) {
      return true;
    }
    Optional<Stored> value = RecordChecksum.open(replica.node.codec, row.record());
    if (value.isEmpty()) {
      replica.damaged(row.id());
    } else if (value.get() instanceof LedgerHead found) {
      begin(row.id(), found);
    } else if (value.get() instanceof LedgerItems items) {
      if (!row.id().equals(ledger)) {
        begin(row.id(), LedgerHead.NONE);
      }
      add(items);
    }
    cursor = value.isEmpty() ? cursor : Optional.of(new ArcStorage.RecordKey(row.id(), row.key()));
    return value.isPresent();
  }

  private void begin(Id id, LedgerHead itsHead) {
    if (next != head.last() + 1) {
      broken = Optional.of(ledger);
    }
    ledger = id;
    head = itsHead;
    next = itsHead.first();
  }

  private void add(LedgerItems items) {
    // A batch before the retained items is never read.
    if (items.last() >= head.first()) {
      broken = items.first() == next ? broken : Optional.of(ledger);
      next = items.last() + 1;
    }
  }
}
