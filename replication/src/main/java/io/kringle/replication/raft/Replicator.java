package io.kringle.replication.raft;

import io.kringle.common.Bytes;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.WritePressure;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.LogMessage;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.Entry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Sends the Raft leader's log to each follower, with several messages in flight at a time. */
final class Replicator {
  private static final int BATCH_BYTES = 256 * 1024;

  /** The maximum number of entries, and bytes, that {@link #mayWait} holds back. */
  static final int MAX_HELD = 32;

  private static final int MAX_HELD_BYTES = 64 * 1024;

  /**
   * Each append costs a member writes that may block its event loop. At the usual rate, a slow disk
   * would delay its replies until the ring declares it dead.
   */
  private static final long PACE_NANOS = Duration.ofSeconds(3).toNanos();

  /** The next checkpoint of the arc's clock, if there is one, comes sooner. */
  private static final long NOTICE_TIMEOUT_NANOS = ReplicationConfig.MAX_CLOCK_LOSS.toNanos();

  private final Replica replica;
  private final ReplicationContext node;
  private final LogApplier applier;
  private final ReadQueue reads;
  private final LeaderLease lease;
  private final Function<MemberProgress, SnapshotTransfer> transfers;

  Replicator(
      Replica replica,
      LogApplier applier,
      ReadQueue reads,
      LeaderLease lease,
      Function<MemberProgress, SnapshotTransfer> transfers) {
    this.replica = replica;
    this.node = replica.node;
    this.applier = applier;
    this.reads = reads;
    this.lease = lease;
    this.transfers = transfers;
  }

  /**
   * Whether a member may get new entries slightly later than the majority, in fewer and larger
   * messages. Not while a configuration is uncommitted: a merge ends the arc once a majority has
   * it, and a member without it would need a snapshot.
   */
  boolean mayWait(MemberProgress progress) {
    return !progress.prompt
        && !progress.probing
        && progress.snapshot.isEmpty()
        && progress.sentRound >= roundFor(progress)
        && replica.log.last() - progress.next < MAX_HELD
        && replica.log.written() - progress.sentBytes < MAX_HELD_BYTES
        && replica.configurations.latestIndex() <= replica.commit()
        && replica.configuration().votes(progress.peer);
  }

  /** Returns the latest round that a member must answer. */
  private long roundFor(MemberProgress progress) {
    return progress.prompt ? reads.round() : reads.roundForAll();
  }

  /** Sends as many entries as the window allows. */
  void sendEntries(MemberProgress progress) {
    if (progress.snapshot.filter(SnapshotTransfer::isOutdated).isPresent()) {
      progress.endSnapshot();
      progress.probeFrom(replica.log.last());
    }
    if (progress.snapshot.isPresent()) {
      if (progress.sentRound < roundFor(progress) && replica.configuration().votes(progress.peer)) {
        sendKeepAlive(progress);
      }
      return;
    }
    if (progress.next <= replica.log.base()) {
      beginSnapshot(progress);
      return;
    }
    boolean sent = false;
    long last = lastFor(progress);
    while (progress.hasWindow()
        && progress.next <= last
        && isNextInMemory(progress)
        && acceptsNext(progress)) {
      List<Bytes> slice = replica.log.slice(progress.next, BATCH_BYTES);
      List<Bytes> entries =
          slice.size() > last + 1 - progress.next
              ? slice.subList(0, (int) (last + 1 - progress.next))
              : slice;
      send(progress, progress.next - 1, entries);
      progress.expectsEntries = node.world.now() - progress.entriesSentAt < NOTICE_TIMEOUT_NANOS;
      progress.entriesSentAt = node.world.now();
      progress.sent(progress.next + entries.size() - 1);
      sent = true;
    }
    if (progress.next > last) {
      progress.sentBytes = replica.log.written();
    }
    if (!sent && progress.sentRound < roundFor(progress)) {
      sendEmpty(progress);
    }
  }

  /** Whether the entries for a member that lags can be read without waiting for the disk. */
  private boolean isNextInMemory(MemberProgress progress) {
    return replica.log.isCached(progress.next)
        || progress.prefetch.isReady(replica.log.reads(progress.next, BATCH_BYTES), replica::touch);
  }

  private long lastFor(MemberProgress progress) {
    return replica.configurations.lastFor(progress.peer, replica.commit(), replica.log.last());
  }

  /** Whether the member's storage takes the next entry, if the log still has that entry. */
  private boolean acceptsNext(MemberProgress progress) {
    if (progress.isPaced && node.world.now() - progress.entriesSentAt < PACE_NANOS) {
      return false;
    }
    boolean isStalled = progress.pressure == WritePressure.STALLED;
    if ((!progress.exhausted && !isStalled) || progress.next <= replica.log.base()) {
      return true;
    }
    Entry next = replica.log.entry(progress.next);
    return isStalled ? !next.changesRecords() : !next.hasValue();
  }

  /**
   * Sends a new commit index. It asks for no reply if an append will probably follow, unless the
   * leader waits for the member to apply the entries.
   *
   * @param isAwaited whether it does so for another reason than a change of the configuration
   */
  void sendCommit(MemberProgress progress, boolean isAwaited) {
    if (progress.sentCommit >= replica.commit()) {
      return;
    }
    if (isAwaited
        || !progress.expectsEntries
        || progress.probing
        || progress.catchingUp
        || progress.knownCommit < replica.configurations.latestIndex()) {
      sendEmpty(progress);
    } else if (progress.noticedCommit < replica.commit()) {
      progress.noticedCommit = replica.commit();
      node.send(
          progress.peer,
          new LogMessage.CommitNotice(
              replica.arc, replica.generation(), replica.term(), replica.commit()));
    }
  }

  /**
   * Makes sure that a notice of the commit index has arrived, once no further append has followed
   * it for a while. Returns whether that is still to do.
   */
  boolean confirmCommit(MemberProgress progress) {
    boolean isUnconfirmed = progress.sentCommit < progress.noticedCommit;
    if (isUnconfirmed && node.world.now() - progress.sentAt >= NOTICE_TIMEOUT_NANOS) {
      sendEmpty(progress);
      return false;
    }
    return isUnconfirmed;
  }

  /** Sends only the commit index and the current round. */
  void sendEmpty(MemberProgress progress) {
    if (progress.next > replica.log.base()) {
      send(progress, progress.next - 1, List.of());
    }
  }

  /** Exchanges a sign of life with a member that is receiving a snapshot. */
  private void sendKeepAlive(MemberProgress progress) {
    send(progress, replica.log.last(), List.of());
  }

  private void send(MemberProgress progress, long previous, List<Bytes> entries) {
    long needed = applier.compaction.needed();
    progress.sentRound = reads.round();
    progress.sentCommit = replica.commit();
    progress.sentAt = node.world.now();
    node.send(
        progress.peer,
        new LogMessage.Append(
            replica.arc,
            replica.generation(),
            replica.term(),
            previous,
            replica.log.termAt(previous),
            entries,
            replica.commit(),
            reads.round(),
            replica.clock.now(),
            needed == Long.MAX_VALUE ? 0 : needed,
            node.disk(),
            lease.requestedMillis()));
  }

  void onAppendReply(MemberProgress progress, LogMessage.AppendReply reply) {
    progress.heard(node.world.now());
    progress.ackedRound = Math.max(progress.ackedRound, reply.round());
    if (reply.leased()) {
      progress.leasedRound = Math.max(progress.leasedRound, reply.round());
    }
    progress.knownCommit = Math.max(progress.knownCommit, reply.commit());
    progress.hasSpace = reply.hasSpace();
    progress.exhausted = reply.exhausted();
    progress.pressure = reply.pressure();
    progress.mergeable = reply.mergeable();
    if (reply.accepted()) {
      progress.accepted(reply.index());
      progress.catchingUp &= isFarBehind(progress);
    } else if (reply.index() == LogMessage.AppendReply.NOTHING) {
      if (reply.generation() > 0) {
        // The member has a replica by now. It ignores offers while it checks another leader's.
        progress.snapshot.filter(SnapshotTransfer::isOffering).ifPresent(SnapshotTransfer::repeat);
      }
      beginSnapshot(progress);
    } else if (reply.index() >= progress.match && continuesWithLog(progress, reply.index())) {
      progress.endSnapshot();
      progress.probeFrom(reply.index() + 1);
      if (progress.next > lastFor(progress)) {
        sendEmpty(progress);
      }
    }
    if (progress.pressure == WritePressure.STALLED && progress.match > 0) {
      // The member drops the entries in flight. The log is kept, because a snapshot would cost its
      // storage far more.
      progress.probeFrom(progress.match + 1);
      progress.catchingUp = true;
    }
  }

  /** A few large entries are as far as many small ones; the log's cache is bounded in bytes. */
  private boolean isFarBehind(MemberProgress progress) {
    return replica.log.last() - progress.match > node.config.log().entries() / 4
        || !replica.log.isCached(progress.match + 1);
  }

  /** Whether a member whose log ends at {@code last} needs no snapshot, even if one is offered. */
  private boolean continuesWithLog(MemberProgress progress, long last) {
    return progress.snapshot.isEmpty()
        || (progress.snapshot.get().isOffering() && last >= replica.log.base());
  }

  /**
   * Starts a snapshot once the applied configuration includes the receiver. It waits only for the
   * change that adds the receiver; any other change may itself wait for the snapshot.
   */
  private void beginSnapshot(MemberProgress progress) {
    if (progress.snapshot.isEmpty()
        && replica.configurations.applied().includes(progress.peer)
        && !node.isGone(progress.peer)) {
      SnapshotTransfer snapshot = transfers.apply(progress);
      progress.snapshot = Optional.of(snapshot);
      snapshot.begin();
    }
  }

  void received(MemberProgress progress, SnapshotMessage.SnapshotStatus reply) {
    progress.heard(node.world.now());
    if (progress.snapshot.filter(snapshot -> snapshot.onStatus(reply)).isPresent()) {
      progress.endSnapshot();
      progress.catchingUp = true;
      progress.accepted(reply.index());
    }
  }

  boolean isOutstanding(MemberProgress progress) {
    return progress.snapshot.isPresent()
        || progress.match < lastFor(progress)
        || progress.knownCommit < awaitedCommit(progress)
        || (reads.isWaiting() && progress.ackedRound < roundFor(progress));
  }

  /** Returns the commit index that a member must acknowledge; a notice needs no reply. */
  private long awaitedCommit(MemberProgress progress) {
    return progress.noticedCommit < replica.commit() ? replica.commit() : progress.sentCommit;
  }

  private boolean isOverdue(MemberProgress progress) {
    long waited = node.world.now() - Math.max(progress.heardAt, progress.sentAt);
    return waited >= progress.timeout
        || progress.snapshot.filter(SnapshotTransfer::isOverdue).isPresent();
  }

  /** Retransmits after a timeout, with exponential back-off. */
  void retry(MemberProgress progress) {
    if (!isOutstanding(progress) || !isOverdue(progress) || node.isAway(progress.peer)) {
      return;
    }
    if (progress.snapshot.filter(snapshot -> !snapshot.isAwaiting()).isPresent()) {
      sendKeepAlive(progress);
      return;
    }
    if (progress.backOff()) {
      node.ring.suspect(progress.peer);
    }
    progress.sentAt = node.world.now();
    if (progress.snapshot.isPresent()) {
      if (!node.isGone(progress.peer)) {
        progress.snapshot.get().repeat();
      }
      return;
    }
    probe(progress);
  }

  /** Probes a member's log, with the next entries if the member is known to accept them. */
  void probe(MemberProgress progress) {
    if (node.isGone(progress.peer)) {
      progress.absent();
    }
    progress.probeAgain(replica.log.last());
    if (progress.next > lastFor(progress) || !acceptsNext(progress)) {
      sendEmpty(progress);
    }
  }
}
