package io.kringle.replication.ledgers;

import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.Overlay;
import io.kringle.replication.arcs.leader.Proposals;
import io.kringle.replication.ledgers.LedgerMessage.AddChunk;
import io.kringle.replication.ledgers.LedgerMessage.ChunkAdded;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.LedgerItems.Upload.Extent;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Stores and removes the chunks of large items, at the leader of their ledger (an append-only log).
 *
 * <p>Invariant: an upload has exactly the chunks of its extent. They are removed together, and once
 * an item has adopted them, only with or after that item.
 */
record LedgerUploads(ArcLeader leader, LedgerReader proposed, LedgerBacklogs backlogs) {
  private static final long ABANDONED_MILLIS = Duration.ofMinutes(10).toMillis();

  /** An upper bound of a row without its chunk. */
  static final int ROW_BYTES = 256;

  void add(AddChunk add, String token, Consumer<Reply> done) {
    Id id = add.ledger();
    LedgerHead head = proposed.head(id).orElse(null);
    LedgerItems.Upload upload = proposed.upload(id, add.upload()).orElse(null);
    int bytes = add.chunk().size() + 2 * ROW_BYTES;
    if (head == null || upload == null || leader.proposals.isTooLarge(bytes)) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
      return;
    }
    Extent stored = upload.extent();
    if (add.number() != stored.chunks() || upload.sequence() != 0) {
      leader.readAfterLog(to -> to.accept(new ChunkAdded(stored.chunks())), done);
      return;
    }
    Extent next =
        new Extent(add.upload(), stored.chunks() + 1, stored.bytes() + add.chunk().size());
    Optional<Reply> refusal =
        leader
            .proposals
            .refusal(Proposals.Demand.DATA, token, 1)
            .or(() -> backlogs.refusal(id, head, 1, next.bytes()));
    if (refusal.isPresent()) {
      done.accept(refusal.get());
      return;
    }
    Overlay overlay = leader.overlay;
    long index = overlay.take(bytes);
    overlay.put(
        id,
        StorageKeys.ofUpload(id, add.upload()),
        new LedgerItems.Upload(index, next, leader.replica.clock.now(), 0),
        0);
    overlay.put(
        id,
        StorageKeys.ofChunk(id, add.upload(), add.number()),
        new LedgerItems.Upload.Chunk(index, add.upload(), add.number(), add.chunk()),
        0);
    String payer = leader.proposals.charge(Proposals.Demand.DATA, token, 1, bytes);
    leader.proposals.await(null, payer, bytes, () -> new ChunkAdded(next.chunks()), done);
  }

  /** Returns the chunks that an item can adopt; empty if there are none, or an item has them. */
  Optional<Extent> unadopted(Id id, long upload) {
    return proposed
        .upload(id, upload)
        .filter(found -> found.sequence() == 0 && found.extent().chunks() > 0)
        .map(LedgerItems.Upload::extent);
  }

  /** Gives chunks to an item, in the entry that appends it. */
  void adopt(Id id, Extent extent, long index, long sequence) {
    leader.overlay.put(
        id,
        StorageKeys.ofUpload(id, extent.upload()),
        new LedgerItems.Upload(index, extent, leader.replica.clock.now(), sequence),
        0);
  }

  /** Removes an upload that no item has adopted in time, or whose item is gone. */
  void sweep(Id id, long number) {
    LedgerHead head = proposed.head(id).orElse(null);
    LedgerItems.Upload upload = proposed.upload(id, number).orElse(null);
    if (head == null || upload == null || upload.extent().chunks() == 0) {
      return;
    }
    boolean isObsolete =
        upload.sequence() == 0
            ? leader.replica.clock.now() - upload.time() > ABANDONED_MILLIS
            : upload.sequence() < head.first();
    if (isObsolete) {
      leader.overlay.take(removalBytes(upload.extent()));
      remove(id, upload.extent());
      leader.overlay.freesSpace();
    }
  }

  static long removalBytes(Extent extent) {
    return (extent.chunks() + 1L) * ROW_BYTES / 2;
  }

  /** Removes an upload in the current entry, which must have room for {@link #removalBytes}. */
  void remove(Id id, Extent extent) {
    leader.overlay.put(id, StorageKeys.ofUpload(id, extent.upload()), null, 0);
    for (int number = 0; number < extent.chunks(); number++) {
      leader.overlay.put(id, StorageKeys.ofChunk(id, extent.upload(), number), null, 0);
    }
  }
}
