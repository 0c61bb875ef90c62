package io.kringle.replication.arcs.transfer;

import io.kringle.common.Timer;
import io.kringle.common.io.Logs;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Reads;
import io.kringle.replication.context.Prefetch;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.RepairMessage;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.raft.DamagedSplitHalf;
import io.kringle.replication.raft.Election;
import io.kringle.replication.raft.LogApplier;
import io.kringle.replication.raft.MessageDispatcher;
import io.kringle.replication.raft.RecordConsistency;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Replaces a replica's corrupt or divergent records with copies from another replica.
 *
 * <p>Meanwhile the replica applies nothing, does not lead and does not campaign. It still appends
 * and votes, which does not depend on records. As it stands still, it can copy the records of any
 * member that has applied at least as much: later entries overwrite them. That member may be
 * repairing another part.
 *
 * <p>The damage may lie in the other half of a split that the other members have already applied;
 * see {@link DamagedSplitHalf}.
 *
 * <p>If no other member has the records, the arc stays without a leader rather than serve wrong
 * data, until an operator recovers it without them.
 */
public final class Repair {
  private static final Logger LOG = Logs.get(Repair.class);
  private static final int CHUNK_BYTES = 256 * 1024;
  private static final Duration TIMEOUT = Duration.ofMillis(300);

  private final Replica replica;
  private final ReplicationContext node;
  private final LogApplier applier;
  private final RecordConsistency consistency;
  private final Election election;
  private Optional<Arc> damaged = Optional.empty();

  /** The key of the last repaired record. */
  private Optional<String> repaired = Optional.empty();

  /** The part to repair or discard next. */
  private Optional<Arc> next = Optional.empty();

  private Timer timer = Timer.NONE;
  private int nextSource;
  private final Prefetch prefetch;

  public Repair(
      Replica replica, LogApplier applier, RecordConsistency consistency, Election election) {
    this.replica = replica;
    this.node = replica.node;
    this.applier = applier;
    this.consistency = consistency;
    this.election = election;
    this.prefetch = new Prefetch(node.storage);
  }

  public void listen(MessageDispatcher inbox) {
    inbox.on(RepairMessage.DigestMismatch.class, (from, differs) -> onMismatch(differs));
    inbox.on(RepairMessage.RepairRequest.class, this::onRequest);
    inbox.on(RepairMessage.RepairReply.class, (from, reply) -> received(reply));
  }

  /** Starts repairing a part. If a repair is running, the next audit finds this part again. */
  public void begin(Arc part) {
    if (damaged.isEmpty() && replica.isAlive() && !replica.isInstalling()) {
      LOG.warn(
          "{} has corrupt records in {}; fetching intact copies from the other replicas",
          replica,
          part);
      damaged = Optional.of(part);
      repaired = Optional.empty();
      replica.repairing(true);
      node.counters.damaged++;
      if (replica.isLeader()) {
        election.leaderLost();
        election.announceNotLeading();
      }
      sendRequest();
    }
  }

  /** Starts repairing the next gap that a corrupt table has left, if there is one. */
  public void beginUnreadable() {
    node.unreadable.anyIn(replica.range()).ifPresent(this::begin);
  }

  private void onMismatch(RepairMessage.DigestMismatch differs) {
    Arc part = new Arc(differs.from(), differs.to());
    if (differs.term() == replica.term() && !replica.isLeader() && replica.range().covers(part)) {
      begin(part);
    }
  }

  public void end() {
    prefetch.cancel();
    timer.cancel();
    damaged = Optional.empty();
    next = Optional.empty();
    replica.repairing(false);
  }

  /**
   * Removes the corrupt rows of the replica, for a recovery. Blocks while it reads the whole arc.
   */
  public void abandon() {
    ArcStorage.Batch batch = node.storage.batch();
    node.storage
        .scanAll(replica.range(), Optional.empty(), CHUNK_BYTES)
        .filter(row -> !RecordChecksum.isIntact(row.record()))
        .forEach(row -> node.keyIndex.removeRecord(batch, row.id(), row.key()));
    node.unreadable.clear(replica.range(), batch);
    end();
    replica.write(batch);
  }

  private void sendRequest() {
    timer.cancel();
    List<Peer> others =
        replica.configuration().members().stream().filter(each -> !node.isGone(each)).toList();
    damaged.ifPresent(part -> {
      Peer next = others.isEmpty() ? node.self() : others.get(nextSource++ % others.size());
      if (!node.isSelf(next)) {
        node.send(
            next,
            new RepairMessage.RepairRequest(
                replica.arc,
                replica.generation(),
                replica.term(),
                part.from(),
                part.to(),
                repaired,
                replica.applied()));
      }
      timer = node.world.after(TIMEOUT, this::onTimeout);
    });
  }

  private void onTimeout() {
    Optional<DamagedSplitHalf> lost = damaged.flatMap(part -> DamagedSplitHalf.of(replica, part));
    if (lost.isEmpty()) {
      sendRequest();
      return;
    }
    DamagedSplitHalf half = lost.get();
    Optional<Arc> first =
        damaged
            .filter(part -> !half.arc().contains(part.from()))
            .map(part -> new Arc(part.from(), half.arc().from()));
    if (first.isPresent()) {
      // Repairs the part that stays, before it discards the lost half.
      damaged = first;
      repaired = Optional.empty();
      next = Optional.of(half.arc());
      sendRequest();
    } else {
      end();
      node.world.report(replica.event("replica-half-discarded").with("from", half.arc().from()));
      consistency.lost();
      applier.resumeWithout(half);
      beginUnreadable();
      election.checkLeader();
    }
  }

  // The sender of records.

  private void onRequest(Peer from, RepairMessage.RepairRequest request) {
    Arc wanted = new Arc(request.from(), request.to());
    boolean canHelp =
        !replica.isInstalling()
            && Stream.concat(damaged.stream(), next.stream()).noneMatch(wanted::overlaps)
            && node.unreadable.anyIn(wanted).isEmpty()
            && replica.applied() >= request.applied()
            && replica.range().covers(wanted);
    if (!canHelp || !replica.configuration().includes(from)) {
      return;
    }
    // A request that arrives during a load is dropped, and its sender repeats it.
    Reads chunk = Reads.chunk(wanted, request.after().map(StorageKeys::of), CHUNK_BYTES);
    if (!prefetch.isReady(chunk, () -> onRequest(from, request))) {
      return;
    }
    List<ArcStorage.StoredRecord> records =
        node.storage.scan(wanted, request.after().map(StorageKeys::of), CHUNK_BYTES);
    Optional<Id> bad = RecordChecksum.firstCorrupt(records);
    if (bad.isPresent()) {
      replica.damaged(bad.get());
      return;
    }
    node.send(
        from,
        new RepairMessage.RepairReply(
            replica.arc,
            replica.generation(),
            replica.term(),
            wanted.from(),
            wanted.to(),
            request.after(),
            replica.isLastChunk(wanted, records),
            Math.max(replica.applied(), replica.copied()),
            SnapshotMessage.Item.of(records)));
  }

  // The receiver of records.

  private void received(RepairMessage.RepairReply reply) {
    Arc part = new Arc(reply.from(), reply.to());
    boolean isNext =
        damaged.filter(part::equals).isPresent()
            && reply.after().equals(repaired)
            && reply.applied() >= replica.applied();
    boolean isValid =
        (reply.isLast() || !reply.records().isEmpty())
            && reply.records().stream()
                .allMatch(
                    item -> part.contains(item.id()) && RecordChecksum.isIntact(item.record()));
    // The chunk replaces local records of about its size, and the next one is read to find its end.
    Reads own = from -> from.scan(part, repaired.map(StorageKeys::of), 2 * CHUNK_BYTES);
    if (!isNext || !isValid || !prefetch.isReady(own, () -> received(reply))) {
      return;
    }
    ArcStorage.Batch batch = node.storage.batch();
    removeOwn(part, reply, batch);
    node.keyIndex.putRecords(batch, reply.records());
    if (reply.isLast()) {
      node.unreadable.clear(part, batch);
    }
    node.dataReplaced(replica.range());
    replica.copiedAt(reply.applied());
    replica.write(batch);
    if (!replica.isAlive()) {
      return;
    }
    if (reply.isLast() && next.isPresent()) {
      damaged = next;
      repaired = Optional.empty();
      next = Optional.empty();
      onTimeout();
    } else if (reply.isLast()) {
      end();
      node.world.report(replica.event("replica-repaired"));
      consistency.lost();
      beginUnreadable();
      applier.applyCommitted();
      election.checkLeader();
    } else {
      repaired = Optional.of(lastKey(reply));
      nextSource--;
      sendRequest();
    }
  }

  /** Removes the local records that a chunk replaces: up to its last key, or the part's end. */
  private void removeOwn(Arc part, RepairMessage.RepairReply reply, ArcStorage.Batch batch) {
    node.storage
        .scanAll(part, repaired.map(StorageKeys::of), CHUNK_BYTES)
        .map(own -> new ArcStorage.RecordKey(own.id(), own.key()))
        .takeWhile(own -> reply.isLast() || !own.follows(StorageKeys.of(lastKey(reply)), part))
        .forEach(own -> node.keyIndex.removeRecord(batch, own.id(), own.key()));
  }

  private static String lastKey(RepairMessage.RepairReply reply) {
    return reply.records().get(reply.records().size() - 1).key();
  }
}
