package io.kringle.replication.arcs.transfer;

import io.kringle.common.io.Logs;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.raft.Follower;
import io.kringle.replication.raft.LogApplier;
import io.kringle.replication.raft.MessageDispatcher;
import io.kringle.replication.raft.RecordConsistency;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.raft.SkippedArc;
import io.kringle.ring.Arc;
import io.kringle.ring.Peer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * Installs a Raft snapshot of the records of a key range. The sender keeps applying while it reads,
 * so the snapshot is fuzzy: each chunk names the last entry that it may reflect, and the records
 * are right once the log is replayed that far. A replica leads only with every committed entry in
 * its log, hence never with a partial state.
 *
 * <p>Records arrive in order, and the last key is persisted with each chunk. The next leader, or
 * this replica after a restart, resumes from there.
 *
 * <p>Invariants: once an offer is accepted, and while installing, base = applied = the snapshot's
 * index, the log is empty, and the replica holds the snapshot's records up to the cursor. After the
 * cursor it keeps those that it had, which are all that is left if the other replicas are lost.
 */
public final class SnapshotReceiver {
  private static final Logger LOG = Logs.get(SnapshotReceiver.class);

  private final Replica replica;
  private final Follower follower;
  private final LogApplier applier;
  private final RecordConsistency consistency;
  private final Repair repair;
  private final Runnable setAside;

  /** The chunks that wait until the records that they replace are listed. */
  private final Deque<Received> waiting = new ArrayDeque<>();

  private OutdatedRecords outdated;

  /** Whether the records of the first waiting chunk are written. */
  private boolean isBegun;

  private record Received(Peer from, SnapshotMessage.Chunk chunk) {}

  /**
   * Creates the receiver of a replica.
   *
   * @param setAside removes the replica and keeps its data, so that a later offer creates a new one
   */
  public SnapshotReceiver(
      Replica replica,
      Follower follower,
      LogApplier applier,
      RecordConsistency consistency,
      Repair repair,
      Runnable setAside) {
    this.replica = replica;
    this.follower = follower;
    this.applier = applier;
    this.consistency = consistency;
    this.repair = repair;
    this.setAside = setAside;
    this.outdated = new OutdatedRecords(replica);
  }

  public void listen(MessageDispatcher inbox) {
    inbox.on(SnapshotMessage.InstallSnapshot.class, this::offered);
    inbox.on(SnapshotMessage.Chunk.class, this::received);
  }

  private void offered(Peer from, SnapshotMessage.InstallSnapshot offer) {
    if (!offer.configuration().isValid()) {
      LOG.warn(
          "Ignoring a Raft snapshot from {} for {}: its list of members is invalid: {}",
          from,
          replica,
          offer.configuration());
      return;
    }
    if (!follower.acceptsLeader(from, offer) || follower.reportsDivergence(from, offer)) {
      return;
    }
    replica.followTime(offer.time());
    boolean isOther =
        replica.isInstalling()
            ? !isInstallingAt(offer.index(), offer.indexTerm())
            : !isKnown(offer.index(), offer.indexTerm());
    if (isOther && follower.asksForLog(from)) {
      return;
    }
    replica.whenSaved(() -> reply(from, offer.index(), offer.indexTerm()));
    if (isOther && (offer.restart() || replica.cursor().isEmpty())) {
      begin(from, offer);
    }
  }

  private void received(Peer from, SnapshotMessage.Chunk chunk) {
    if (follower.acceptsLeader(from, chunk) && waiting.size() < ChunkWindow.MAX_IN_FLIGHT) {
      waiting.add(new Received(from, chunk));
      storeWaiting();
    }
  }

  private void storeWaiting() {
    while (!waiting.isEmpty() && !outdated.isReading() && replica.isAlive()) {
      Received next = waiting.getFirst();
      SnapshotMessage.Chunk chunk = next.chunk();
      boolean isAccepted =
          isNext(chunk) && (isBegun || (replica.node.acceptsBulkWrites() && isIntact(chunk)));
      if (isAccepted && !outdated.isListedThrough(chunk)) {
        ArcStorage.Batch batch = replace(chunk);
        outdated.listMore(this::storeWaiting);
        replica.write(batch);
        return;
      }
      waiting.remove();
      replica.whenSaved(() -> reply(next.from(), chunk.index(), chunk.indexTerm()));
      if (isAccepted) {
        store(chunk);
      }
      isBegun = false;
    }
  }

  /** Writes a chunk before it removes any record, which may have moved to one of its keys. */
  private ArcStorage.Batch replace(SnapshotMessage.Chunk chunk) {
    ArcStorage.Batch batch = replica.node.storage.batch();
    if (!isBegun) {
      replica.node.keyIndex.putRecords(batch, chunk.records());
      replica.copiedAt(chunk.applied());
      isBegun = true;
    }
    outdated.removeDeleted(chunk, batch);
    return batch;
  }

  private boolean isNext(SnapshotMessage.Chunk chunk) {
    return replica.isInstalling()
        && isInstallingAt(chunk.index(), chunk.indexTerm())
        && chunk.after().equals(replica.cursor())
        && (chunk.last() || !chunk.records().isEmpty());
  }

  private boolean isInstallingAt(long index, long indexTerm) {
    return replica.log.base() == index && replica.log.baseTerm() == indexTerm;
  }

  /** Whether the log has the snapshot's last entry, so that no snapshot is needed. */
  private boolean isKnown(long index, long indexTerm) {
    return !replica.isInstalling()
        && (index <= replica.commit() || replica.log.matches(index, indexTerm));
  }

  private static boolean isIntact(SnapshotMessage.Chunk chunk) {
    return chunk.records().stream().allMatch(item -> RecordChecksum.isIntact(item.record()));
  }

  /**
   * Ends the replica's log. It neither campaigns nor appends until the snapshot is installed.
   * Applying known splits may first remove the replica; the sender then starts over. An offer that
   * overlaps other local replicas is a late one from before a split, and is ignored.
   */
  private void begin(Peer from, SnapshotMessage.InstallSnapshot offer) {
    applier.applyKnown(offer.splits());
    if (!replica.isAlive()
        || !replica.node.replicas.isFree(offer.configuration().arc(), replica.arc)) {
      return;
    }
    if (!replica.isCoveredBy(offer) && replica.hasOwnRows()) {
      // It has missed more terms than the offer names, so the leader may lack some of its writes.
      setAside.run();
      return;
    }
    ArcStorage.Batch batch = replica.node.storage.batch();
    Arc range = offer.configuration().arc();
    List<SkippedArc> missed = SkippedArc.narrow(replica, range, offer.splits(), batch);
    replica.writeUnapplied(range, batch);
    replica.node.unreadable.clear(range, batch);
    replica.node.world.report(replica.event("snapshot-installing").with(from));
    replica.reset(offer);
    waiting.clear();
    isBegun = false;
    outdated.cancel();
    outdated = new OutdatedRecords(replica);
    consistency.lost();
    repair.end();
    replica.write(batch);
    if (replica.isAlive()) {
      missed.forEach(half -> half.begin(replica.node, false));
    }
  }

  private void store(SnapshotMessage.Chunk chunk) {
    ArcStorage.Batch batch = replace(chunk);
    outdated.replacedBy(chunk);
    if (chunk.last()) {
      replica.installed();
      replica.node.dataReplaced(replica.range());
      replica.node.world.report(replica.event("snapshot-installed"));
    } else {
      replica.installedTo(chunk.records().get(chunk.records().size() - 1).key());
    }
    replica.write(batch);
    // A corrupt table may have taken records of the chunks before a restart.
    repair.beginUnreadable();
  }

  /** Replies that everything up to an index is present, or with the current position. */
  private void reply(Peer to, long index, long indexTerm) {
    boolean complete = isKnown(index, indexTerm);
    long installing = replica.isInstalling() ? replica.log.base() : 0;
    replica.node.send(
        to,
        new SnapshotMessage.SnapshotStatus(
            replica.arc,
            replica.generation(),
            replica.term(),
            complete ? index : installing,
            complete ? indexTerm : replica.log.baseTerm(),
            replica.range().to(),
            replica.cursor(),
            complete,
            Optional.empty()));
  }
}
