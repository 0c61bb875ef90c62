package io.kringle.replication.arcs.transfer;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.Reads;
import io.kringle.replication.context.Prefetch;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.raft.LogApplier;
import io.kringle.replication.raft.MemberProgress;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.raft.SnapshotTransfer;
import io.kringle.ring.Arc;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Sends a Raft snapshot of a key range to another replica, in chunks of current records. The log
 * after {@code index} follows.
 *
 * <p>The receiver answers the offer and each chunk with its position. So a transfer resumes after a
 * leader change or a restart of either side (ADR 9). {@link SnapshotTransfers} schedules each chunk
 * and each retransmission.
 */
public final class SnapshotSender implements SnapshotTransfer, SnapshotTransfers.Sender {
  private static final long REPLY_TIMEOUT = Duration.ofSeconds(2).toNanos();

  private enum Stage {
    WAITING,
    OFFERED,
    SENDING
  }

  private final Replica replica;
  private final ReplicationContext node;
  private final LogApplier applier;
  private final SnapshotTransfers transfers;
  private final MemberProgress progress;
  private final Prefetch prefetch;
  private Stage stage = Stage.WAITING;

  /** The snapshot reflects all entries up to this index; set from {@code OFFERED} on. */
  private long index;

  private long indexTerm;
  private Arc arc;

  /** The offer as of {@code index}, kept so that a retransmission is identical. */
  private Optional<SnapshotMessage.InstallSnapshot> offer = Optional.empty();

  /** The key of the receiver's last record. */
  private Optional<String> after = Optional.empty();

  private boolean awaiting;
  private long sentAt;
  private boolean over;

  /** For the events of the transfer; retransmissions count. */
  private boolean announced;

  private long begunAt;
  private long records;
  private long bytes;

  public SnapshotSender(
      Replica replica, LogApplier applier, SnapshotTransfers transfers, MemberProgress progress) {
    this.replica = replica;
    this.node = replica.node;
    this.applier = applier;
    this.transfers = transfers;
    this.progress = progress;
    this.prefetch = new Prefetch(node.storage);
    this.arc = replica.range();
  }

  @Override
  public void begin() {
    if (!over) {
      transfers.next(this);
    }
  }

  @Override
  public void repeat() {
    transfers.again(this);
  }

  @Override
  public void end() {
    if (announced) {
      announced = false;
      node.world.report(event("snapshot-aborted"));
    }
    over = true;
    prefetch.cancel();
    transfers.end(this);
  }

  @Override
  public boolean isToVoter() {
    return replica.configuration().votes(progress.peer());
  }

  @Override
  public boolean isOffering() {
    return awaiting && stage == Stage.OFFERED;
  }

  @Override
  public boolean isAwaiting() {
    return awaiting;
  }

  @Override
  public boolean isOverdue() {
    return awaiting && node.world.now() - sentAt >= REPLY_TIMEOUT;
  }

  @Override
  public long needed(long inherited) {
    return switch (stage) {
      case WAITING -> inherited;
      case OFFERED -> Math.min(inherited, index);
      case SENDING -> index;
    };
  }

  @Override
  public boolean isOutdated() {
    return stage != Stage.WAITING && (!replica.range().equals(arc) || index < replica.log.base());
  }

  @Override
  public int proceed() {
    if (over || (stage == Stage.SENDING && !isChunkInMemory())) {
      return 0;
    }
    awaiting = true;
    sentAt = node.world.now();
    progress.sending(sentAt);
    if (stage == Stage.SENDING) {
      return sendChunk();
    }
    if (stage == Stage.WAITING) {
      offer(false);
    }
    offer.ifPresent(message -> node.send(progress.peer(), message));
    return 0;
  }

  private boolean isChunkInMemory() {
    Reads chunk = Reads.chunk(arc, after.map(StorageKeys::of), node.config.transfer().chunkBytes());
    return prefetch.isReady(chunk, this::loaded);
  }

  private void loaded() {
    if (awaiting) {
      repeat();
    } else {
      begin();
    }
  }

  /** Prepares an offer of the current records. */
  private void offer(boolean restart) {
    stage = Stage.OFFERED;
    pin(replica.applied());
    Configuration configuration = replica.configurations.applied();
    offer =
        Optional.of(
            new SnapshotMessage.InstallSnapshot(
                replica.arc,
                configuration.generation(),
                replica.term(),
                restart,
                index,
                indexTerm,
                replica.log.termsUpTo(index),
                configuration,
                replica.splits.all(),
                replica.marks(),
                replica.clock.now()));
  }

  private void pin(long at) {
    index = at;
    indexTerm = replica.log.termAt(at);
    arc = replica.range();
  }

  @Override
  public boolean onStatus(SnapshotMessage.SnapshotStatus reply) {
    if (over || stage == Stage.WAITING) {
      return false;
    }
    boolean same = reply.index() == index && reply.indexTerm() == indexTerm;
    if (same && reply.complete()) {
      completed();
      return true;
    }
    if (reply.complete() || (same && stage == Stage.SENDING && reply.cursor().equals(after))) {
      return false;
    }
    if (same) {
      resumeAt(reply.cursor());
    } else if (isWithinReach(reply)) {
      pin(reply.index());
      resumeAt(reply.cursor());
    } else if (!over) {
      offer(true);
    }
    awaiting = false;
    begin();
    return false;
  }

  private void completed() {
    if (announced) {
      announced = false;
      Duration time = Duration.ofNanos(node.world.now() - begunAt);
      node.world.report(
          event("snapshot-sent")
              .with("records", records)
              .with("bytes", bytes)
              .with("millis", time.toMillis()));
    }
  }

  private Event event(String name) {
    return replica.event(name).with(progress.peer());
  }

  private void resumeAt(Optional<String> cursor) {
    if (cursor.isEmpty()) {
      node.counters.snapshots++;
    }
    if (!announced) {
      announced = true;
      begunAt = node.world.now();
      node.world.report(event("snapshot-sending"));
    }
    after = cursor;
    offer = Optional.empty();
    stage = Stage.SENDING;
  }

  /**
   * Whether the receiver has a prefix of what this leader would send. What another leader applied
   * is committed, so this leader applies it too. It must, even if no record has arrived yet: a
   * receiver that knows of a split rejects earlier offers, and may be needed for a majority.
   */
  private boolean isWithinReach(SnapshotMessage.SnapshotStatus reply) {
    boolean isInLog = replica.log.matches(reply.index(), reply.indexTerm());
    if (isInLog) {
      applier.commitTo(reply.index());
    }
    return isInLog
        && reply.cursor().isPresent()
        && !over
        && replica.applied() >= reply.index()
        && replica.range().to().equals(reply.to());
  }

  private int sendChunk() {
    List<ArcStorage.StoredRecord> chunk =
        node.storage.scan(arc, after.map(StorageKeys::of), node.config.transfer().chunkBytes());
    Optional<Id> bad = RecordChecksum.firstCorrupt(chunk);
    if (bad.isPresent()) {
      // The record is repaired while another member leads.
      node.world.after(Duration.ZERO, () -> replica.damaged(bad.get()));
      return 0;
    }
    int size = chunk.stream().mapToInt(each -> each.key().length() + each.record().size()).sum();
    node.counters.sent += chunk.size();
    records += chunk.size();
    bytes += size;
    node.send(
        progress.peer(),
        new SnapshotMessage.Chunk(
            replica.arc,
            replica.generation(),
            replica.term(),
            index,
            indexTerm,
            after,
            SnapshotMessage.Item.of(chunk),
            replica.isLastChunk(arc, chunk),
            Math.max(replica.applied(), replica.copied())));
    return size;
  }
}
