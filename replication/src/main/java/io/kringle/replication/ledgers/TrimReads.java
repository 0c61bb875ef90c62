package io.kringle.replication.ledgers;

import io.kringle.common.BoundedMap;
import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.Reads;
import io.kringle.replication.StorageReader;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.raft.WriteBuffer;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.Map;
import java.util.Optional;

/**
 * Predicts which stored items the {@link LedgerMachine} will read to trim append-only logs, so that
 * they can be prefetched. It must be shown the Raft log entries in order. A wrong prediction costs
 * only time.
 */
public final class TrimReads {
  private static final int MAX_LEDGERS = 256;

  /** Ledgers are read in order, so a miss loads this much of what follows. */
  private static final int READ_AHEAD_BYTES = 512 * 1024;

  private final WriteBuffer rows;

  /** Where the earlier entries, which may not be applied yet, leave the start of each ledger. */
  private final Map<Id, Long> trimmedTo = new BoundedMap<>(MAX_LEDGERS);

  TrimReads(WriteBuffer rows) {
    this.rows = rows;
  }

  /** Returns the reads of the next entry. */
  Optional<Reads> of(Entry entry) {
    if (entry instanceof Entry.AddItems add) {
      return Optional.of(ofLedger(add.ledger(), add.first()));
    }
    if (entry instanceof Entry.KeepItems keep) {
      return Optional.of(ofLedger(keep.ledger(), keep.first()));
    }
    return Optional.empty();
  }

  private Reads ofLedger(Id ledger, long first) {
    Long before = trimmedTo.put(ledger, first);
    long from = before == null ? 0 : before;
    return first <= from
        ? reader -> reader.record(ledger, StorageKeys.ofLedger(ledger))
        : reader -> readTrimmed(reader, ledger, from, first);
  }

  private void readTrimmed(StorageReader reader, Id ledger, long from, long first) {
    WriteBuffer stored = rows.over(reader);
    LedgerHead head =
        stored
            .stored(LedgerHead.class, ledger, StorageKeys.ofLedger(ledger))
            .value()
            .orElse(LedgerHead.NONE);
    long end = first > head.last() ? head.last() + 1 : first;
    long next = Math.max(head.first(), from);
    if (LedgerMachine.mayTrimUnread(end - next)
        && reader.record(ledger, StorageKeys.ofItem(ledger, end - 1)).isPresent()) {
      return;
    }
    while (next < end) {
      Optional<LedgerItems> batch =
          stored.stored(LedgerItems.class, ledger, StorageKeys.ofItem(ledger, next)).value();
      if (batch.isEmpty()) {
        readAhead(reader, ledger, next);
        return;
      }
      next = Math.max(next, batch.get().last()) + 1;
    }
  }

  /** Reads the batches of a ledger that follow an item. */
  static void readAhead(StorageReader reader, Id ledger, long item) {
    RecordKey after = new RecordKey(ledger, StorageKeys.ofItem(ledger, item));
    reader.scan(new Arc(ledger, ledger.next()), Optional.of(after), READ_AHEAD_BYTES);
  }
}
