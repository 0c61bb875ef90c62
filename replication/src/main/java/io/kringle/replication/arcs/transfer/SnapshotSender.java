package io.kringle.replication.arcs.transfer;

import io.kringle.common.Timer;
import io.kringle.replication.context.BackgroundReads.Priority;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.raft.LogApplier;
import io.kringle.replication.raft.MemberProgress;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.raft.SnapshotTransfer;
import io.kringle.ring.Arc;
import io.kringle.ring.Event;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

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
  private final ChunkWindow window = new ChunkWindow();
  private Timer reading = Timer.NONE;
  private Stage stage = Stage.WAITING;

  /** The snapshot reflects all entries up to this index; set from {@code OFFERED} on. */
  private long index;

  private long indexTerm;
  private Arc arc;

  /** The offer as of {@code index}, kept so that a retransmission is identical. */
  private Optional<SnapshotMessage.InstallSnapshot> offer = Optional.empty();

  /** When the offer was last sent, until it is answered. */
  private OptionalLong offeredAt = OptionalLong.empty();

  private boolean over;

  /** For the events of the transfer; retransmissions count. */
  private boolean announced;

  private long begunAt;
  private double begunAtShare;
  private long records;
  private long bytes;

  public SnapshotSender(
      Replica replica, LogApplier applier, SnapshotTransfers transfers, MemberProgress progress) {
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
    window.rewind();
    transfers.again(this);
  }

  @Override
  public void end() {
    if (announced) {
      announced = false;
      node.world.report(event("snapshot-aborted"));
    }
    over = true;
    stopReading();
    transfers.end(this);
  }

  @Override
  public boolean isToVoter() {
    return replica.configuration().votes(progress.peer());
  }

  @Override
  public boolean isOffering() {
    return offeredAt.isPresent();
  }

  @Override
  public boolean isAccepted() {
    return stage == Stage.SENDING;
  }

  @Override
  public boolean isAwaiting() {
    return awaitedSince().isPresent();
  }

  @Override
  public boolean isOverdue() {
    return isAwaiting() && node.world.now() - awaitedSince().orElseThrow() >= REPLY_TIMEOUT;
  }

  private OptionalLong awaitedSince() {
    return stage == Stage.SENDING ? window.oldestSentAt() : offeredAt;
  }

  @Override
  public Optional<String> describeProgress() {
    double share = copiedShare();
    if (stage != Stage.SENDING || share <= begunAtShare) {
      return Optional.empty();
    }
    double leftNanos = (node.world.now() - begunAt) * (1 - share) / (share - begunAtShare);
    Duration left = Duration.ofNanos((long) leftNanos).plusSeconds(1);
    String time = left.toMinutes() < 2 ? left.toSeconds() + " s" : left.toMinutes() + " min";
    return Optional.of((int) (100 * share) + " % copied, about " + time + " left");
  }

  /** Ids are hashes, so the share of the range estimates that of the data. */
  private double copiedShare() {
    long length = arc.isCircle() ? -1 : arc.to().minus(arc.from()).high();
    long copied =
        window
            .acknowledged()
            .map(key -> StorageKeys.of(key).id().minus(arc.from()).high())
            .orElse(0L);
    return Math.min(1, (double) (copied >>> 1) / Math.max(1, length >>> 1));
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
    return stage != Stage.WAITING
        && (!replica.range().equals(arc) || index < replica.log.base() || isOfferSuperseded());
  }

  /**
   * A node ignores an offer from a generation in which it was removed. After an old copy of a disk
   * has repeated that generation, only the next one gets through.
   */
  private boolean isOfferSuperseded() {
    return offer
        .filter(it -> it.generation() < replica.configurations.applied().generation())
        .isPresent();
  }

  @Override
  public int proceed() {
    if (over) {
      return 0;
    }
    if (stage == Stage.SENDING) {
      int sent = window.canSend() ? send(window.send(node.world.now())) : 0;
      readAhead();
      if (window.canSend()) {
        begin();
      }
      return sent;
    }
    if (stage == Stage.WAITING) {
      offer(false);
    }
    offeredAt = OptionalLong.of(node.world.now());
    progress.sending(node.world.now());
    offer.ifPresent(message -> node.send(progress.peer(), message));
    return 0;
  }

  private void readAhead() {
    if (!reading.equals(Timer.NONE) || !window.wantsMore()) {
      return;
    }
    Arc range = arc;
    Optional<String> after = window.end();
    int chunkBytes = node.config.transfer().chunkBytes();
    reading =
        node.background.submit(
            Priority.NORMAL,
            (reader, codec) -> ChunkWindow.read(reader, range, after, chunkBytes),
            chunks -> {
              reading = Timer.NONE;
              // After a split, the rows of the other half may have been dropped before the read.
              if (range.equals(replica.range())) {
                window.add(chunks);
                begin();
              } else {
                replica.touch();
              }
            });
  }

  private void stopReading() {
    reading.cancel();
    reading = Timer.NONE;
  }

  /** Prepares an offer of the current records. */
  private void offer(boolean restart) {
    stage = Stage.OFFERED;
    stopReading();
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
    if (reply.complete()
        || (same && stage == Stage.SENDING && reply.cursor().equals(window.acknowledged()))) {
      return false;
    }
    if (same) {
      if (stage != Stage.SENDING || !window.acknowledge(reply.cursor(), node.world.now())) {
        resumeAt(reply.cursor());
      }
    } else if (isWithinReach(reply)) {
      pin(reply.index());
      resumeAt(reply.cursor());
    } else if (!over) {
      offer(true);
    }
    offeredAt = OptionalLong.empty();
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
    stopReading();
    window.restartAt(cursor);
    if (!announced) {
      announced = true;
      begunAt = node.world.now();
      begunAtShare = copiedShare();
      node.world.report(event("snapshot-sending"));
    }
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

  private int send(ChunkWindow.Chunk chunk) {
    progress.sending(node.world.now());
    if (chunk.damaged().isPresent()) {
      // The record is repaired while another member leads.
      node.world.after(Duration.ZERO, () -> replica.damaged(chunk.damaged().get()));
      return 0;
    }
    node.counters.sent += chunk.rows().size();
    records += chunk.rows().size();
    bytes += chunk.bytes();
    node.send(
        progress.peer(),
        new SnapshotMessage.Chunk(
            replica.arc,
            replica.generation(),
            replica.term(),
            index,
            indexTerm,
            chunk.after(),
            chunk.rows(),
            chunk.isLast(),
            Math.max(replica.applied(), replica.copied())));
    return chunk.bytes();
  }
}
