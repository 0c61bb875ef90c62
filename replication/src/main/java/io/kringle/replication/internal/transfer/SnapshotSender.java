package io.kringle.replication.internal.transfer;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.internal.consensus.Log;
import io.kringle.replication.internal.consensus.LogApplier;
import io.kringle.replication.internal.consensus.MemberProgress;
import io.kringle.replication.internal.consensus.Replica;
import io.kringle.replication.internal.consensus.SnapshotTransfer;
import io.kringle.replication.messages.Configuration;
import io.kringle.replication.messages.RecordChecksum;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.StorageKeys;
import io.kringle.ring.Arc;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Sends an arc's records to one member: piece by piece, as they are when they are read, in the
 * order of their keys. The log after {@code index} follows.
 *
 * <p>It begins by an offer, and the answer to that, as to each piece, is where the receiver stands.
 * So it goes on with what was begun by another leader, or before a restart of either side, see ADR
 * 9. Each piece, and each repetition, is sent when {@link Transfers} says so.
 */
public final class SnapshotSender implements SnapshotTransfer, Transfers.Sender {
  private static final long REPLY_TIMEOUT = Duration.ofSeconds(2).toNanos();

  private enum Stage {
    WAITING,
    OFFERED,
    SENDING
  }

  private final Replica replica;
  private final ReplicationContext node;
  private final LogApplier applier;
  private final Transfers transfers;
  private final MemberProgress progress;
  private Stage stage = Stage.WAITING;

  /** Whatever was applied up to here is contained; as of {@code OFFERED}. */
  private long index;

  private long indexTerm;
  private Arc arc;

  /** All of it is as of {@code index}, so that it is sent again as it was. */
  private Optional<SnapshotMessage.InstallSnapshot> offer = Optional.empty();

  /** Key of the last record that the receiver has. */
  private Optional<String> after = Optional.empty();

  private boolean awaiting;
  private long sentAt;
  private boolean over;

  /** What an operator is told; repetitions count. */
  private boolean announced;

  private long begunAt;
  private long records;
  private long bytes;

  public SnapshotSender(
      Replica replica, LogApplier applier, Transfers transfers, MemberProgress progress) {
    this.replica = replica;
    this.node = replica.node;
    this.applier = applier;
    this.transfers = transfers;
    this.progress = progress;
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
      node.world.report(event("arc-filling-given-up"));
    }
    over = true;
    transfers.end(this);
  }

  @Override
  public boolean isToVoter() {
    return replica.configuration().votes(progress.peer());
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
    return stage == Stage.SENDING ? index : Math.min(inherited, oldest());
  }

  private long oldest() {
    return stage == Stage.WAITING ? Long.MAX_VALUE : index;
  }

  @Override
  public boolean isOutdated() {
    return stage != Stage.WAITING && (!replica.range().equals(arc) || index < replica.log.base());
  }

  @Override
  public int proceed() {
    if (over) {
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

  /** Prepares an offer of the records as they are now. */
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
                configuration,
                replica.splits.all(),
                replica.watermark(),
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
          event("arc-filled")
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
      node.world.report(event("arc-filling"));
    }
    after = cursor;
    offer = Optional.empty();
    stage = Stage.SENDING;
  }

  /**
   * Whether what the receiver has is a beginning of what this leader would send. What another
   * leader had applied is committed, so that this one may apply it too. It has to, also if no
   * record has arrived yet: a receiver that knows of a split takes no offer from before that, and
   * may be needed for a majority.
   */
  private boolean isWithinReach(SnapshotMessage.SnapshotStatus reply) {
    Log log = replica.log;
    boolean isInLog =
        reply.index() >= log.base()
            && reply.index() <= log.last()
            && log.termAt(reply.index()) == reply.indexTerm();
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
    Optional<ArcStorage.StoredRecord> bad =
        chunk.stream().filter(each -> !RecordChecksum.isIntact(each.record())).findFirst();
    if (bad.isPresent()) {
      giveUp(bad.get().id());
      return 0;
    }
    int size = 0;
    for (ArcStorage.StoredRecord each : chunk) {
      size += each.key().length() + each.record().size();
    }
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
            nothingFollows(chunk)));
    return size;
  }

  private boolean nothingFollows(List<ArcStorage.StoredRecord> records) {
    return records.isEmpty()
        || node.storage
            .scan(arc, Optional.of(StorageKeys.of(records.get(records.size() - 1).key())), 1)
            .isEmpty();
  }

  /** A record is damaged: it is repaired first, while another member leads. */
  private void giveUp(Id damaged) {
    node.world.after(Duration.ZERO, () -> replica.damaged(damaged));
  }
}
