package io.kringle.replication.ledgers;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.Ledgers;
import io.kringle.replication.Records;
import io.kringle.replication.StorageReader;
import io.kringle.replication.arcs.leader.Overlay;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.RowRead;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.Optional;

/** Reads append-only logs from the local replica. Corrupt items are repaired, never returned. */
public record LedgerReader(
    Replica replica, StorageReader source, Optional<Overlay> overlay, boolean isDryRun) {
  /** Ledgers are read in order, so a miss loads this much of what follows. */
  private static final int READ_AHEAD_BYTES = 512 * 1024;

  /** Appends leave up to a step of single items untrimmed, for which a search does not pay. */
  private static final int MAX_SCANNED_BATCHES = 40;

  public LedgerReader(Replica replica) {
    this(replica, replica.node.storage, Optional.empty(), false);
  }

  /** Returns a reader that takes a missing batch for a cache miss, and reads ahead from there. */
  public static LedgerReader dryRun(Replica replica, StorageReader source) {
    return new LedgerReader(replica, source, Optional.empty(), true);
  }

  /** Returns a reader that sees the leader's unapplied changes too. */
  LedgerReader through(Overlay proposed) {
    return new LedgerReader(replica, source, Optional.of(proposed), isDryRun);
  }

  private <T extends Stored> RowRead<T> read(Class<T> type, Id ledger, String key) {
    return overlay.isPresent()
        ? overlay.get().read(source, type, ledger, key)
        : RowRead.of(replica.node.codec, type, source.record(ledger, key));
  }

  /** Returns the head of a ledger; empty if it is corrupt. */
  Optional<LedgerHead> head(Id ledger) {
    return reportIfCorrupt(
        ledger, read(LedgerHead.class, ledger, StorageKeys.ofLedger(ledger)).or(LedgerHead.NONE));
  }

  /** Returns the holds of a ledger; empty if they are corrupt. */
  Optional<LedgerHead.Holds> holds(Id ledger) {
    return reportIfCorrupt(
        ledger,
        read(LedgerHead.Holds.class, ledger, StorageKeys.ofHolds(ledger))
            .or(LedgerHead.Holds.NONE));
  }

  /** Returns a receipt, or {@link LedgerItems.Receipt#NONE}; empty if it is corrupt. */
  Optional<LedgerItems.Receipt> receipt(Id ledger, String key) {
    return reportIfCorrupt(
        ledger, read(LedgerItems.Receipt.class, ledger, key).or(LedgerItems.Receipt.NONE));
  }

  /** Returns an upload, which has no chunks if it is unknown; empty if it is corrupt. */
  Optional<LedgerItems.Upload> upload(Id ledger, long upload) {
    LedgerItems.Upload none =
        new LedgerItems.Upload(0, new LedgerItems.Upload.Extent(upload, 0, 0), 0, 0);
    return reportIfCorrupt(
        ledger,
        read(LedgerItems.Upload.class, ledger, StorageKeys.ofUpload(ledger, upload)).or(none));
  }

  /** Returns the reply to a read of a chunk; empty if the chunk is corrupt. */
  Optional<LedgerMessage.ChunkReply> chunk(Id ledger, long upload, int number) {
    RowRead<LedgerItems.Upload.Chunk> row =
        read(LedgerItems.Upload.Chunk.class, ledger, StorageKeys.ofChunk(ledger, upload, number));
    LedgerMessage.ChunkReply reply =
        new LedgerMessage.ChunkReply(row.value().map(LedgerItems.Upload.Chunk::bytes));
    return reportIfCorrupt(ledger, Optional.of(reply).filter(any -> !row.isDamaged()));
  }

  /**
   * Returns the batch that contains a retained item; empty if it is corrupt. A batch is stored
   * under its first item, so a read that starts within a batch searches backwards.
   */
  Optional<LedgerItems> items(Id ledger, LedgerHead head, long sequence) {
    long lowest = Math.max(head.first(), sequence - Records.MAX_BATCH);
    Optional<LedgerItems> found = Optional.empty();
    boolean isDamaged = false;
    for (long first = sequence; first >= lowest && found.isEmpty() && !isDamaged; first--) {
      RowRead<LedgerItems> here =
          read(LedgerItems.class, ledger, StorageKeys.ofItem(ledger, first));
      isDamaged = here.isDamaged();
      found = here.value();
    }
    Optional<LedgerItems> batch = found.filter(items -> items.last() >= sequence);
    if (isDryRun && batch.isEmpty()) {
      source.scan(
          new Arc(ledger, ledger.next()),
          Optional.of(new ArcStorage.RecordKey(ledger, StorageKeys.ofItem(ledger, sequence))),
          READ_AHEAD_BYTES);
    }
    return reportIfCorrupt(ledger, batch);
  }

  private <T> Optional<T> reportIfCorrupt(Id ledger, Optional<T> found) {
    if (found.isEmpty() && !isDryRun) {
      replica.damaged(ledger);
    }
    return found;
  }

  /** Returns a page of retained items; empty if one is corrupt. */
  public Optional<Ledgers.Page> page(Id ledger, long after) {
    LedgerHead head = head(ledger).orElse(null);
    if (head == null) {
      return Optional.empty();
    }
    LedgerPageBuilder page =
        new LedgerPageBuilder(
            head, Math.min(after, head.last()), replica.clock.now(), CurrentEpoch.of(replica));
    while (page.wantsMore()) {
      Optional<LedgerItems> items = nextBatch(ledger, head, page);
      if (items.isEmpty()) {
        return Optional.empty();
      }
      page.add(items.get());
    }
    return Optional.of(page.build());
  }

  /**
   * Returns the next batch that a page needs, or else the last of the ledger; empty if one is
   * corrupt. A released backlog or an expired burst may await its trim with a million items, so
   * their end is found by bisection.
   */
  private Optional<LedgerItems> nextBatch(Id ledger, LedgerHead head, LedgerPageBuilder page) {
    long upper = head.last();
    for (int scanned = 0; ; scanned++) {
      long probe = scanned < MAX_SCANNED_BATCHES ? page.next() : (page.next() + upper) >>> 1;
      LedgerItems batch = items(ledger, head, probe).orElse(null);
      if (batch == null) {
        return Optional.empty();
      }
      if (batch.last() < head.last() && page.omits(batch)) {
        page.skip(batch);
      } else if (batch.first() <= page.next()) {
        return Optional.of(batch);
      } else {
        upper = batch.first();
      }
    }
  }

  /** Returns the summary of a ledger; empty if an item is corrupt. */
  Optional<Ledgers.Summary> summary(Id ledger, int audience) {
    LedgerHead head = head(ledger).orElse(null);
    if (head == null) {
      return Optional.empty();
    }
    LedgerPageBuilder page =
        new LedgerPageBuilder(head, 0, replica.clock.now(), CurrentEpoch.of(replica));
    long bytes = 0;
    int chunkBytes = 0;
    while (page.wantsMore() && page.build().items().isEmpty()) {
      Optional<LedgerItems> batch = nextBatch(ledger, head, page);
      if (batch.isEmpty()) {
        return Optional.empty();
      }
      page.add(batch.get());
      bytes = head.total() - batch.get().begin() - batch.get().size();
      chunkBytes = batch.get().chunkBytes();
    }
    Ledgers.Page oldest = page.build();
    bytes += oldest.items().stream().mapToLong(item -> item.payload().size()).sum();
    bytes += oldest.items().isEmpty() ? 0 : chunkBytes;
    return Optional.of(
        new Ledgers.Summary(
            head.first(),
            oldest.first(),
            head.last(),
            bytes,
            head.retention(),
            audience,
            oldest.epochs(),
            BacklogStart.read(this, ledger, head)
                .map(start -> start.backlog(head, replica.clock.now()))));
  }
}
