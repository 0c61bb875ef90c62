package io.kringle.replication.arcs.transfer;

import io.kringle.common.Timer;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Reads;
import io.kringle.replication.context.Prefetch;
import io.kringle.replication.messages.RepairMessage.AuditReport;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.raft.RecordConsistency;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Arc;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Hashes a replica's records as of one log index, in chunks, so that the leader can compare the
 * replicas (anti-entropy). All replicas read at the same log index, so any difference is a fault:
 * bit rot, or a bug.
 */
public final class Audit {
  private static final int CHUNK_BYTES = 64 * 1024;
  private static final Duration BETWEEN_CHUNKS = Duration.ofMillis(5);

  private final Replica replica;
  private final RecordConsistency consistency;
  private final BiConsumer<Peer, AuditReport> judge;
  private Optional<Reading> reading = Optional.empty();

  /** {@code judge} receives the local digests while this node leads. */
  public Audit(
      Replica replica, RecordConsistency consistency, BiConsumer<Peer, AuditReport> judge) {
    this.replica = replica;
    this.consistency = consistency;
    this.judge = judge;
  }

  /** Starts an audit. Its entry was just applied, and all earlier ones are in storage. */
  public void begin(Entry.Audit entry) {
    end();
    if (!consistency.holds()) {
      return;
    }
    Reading begun = new Reading(entry.round());
    reading = Optional.of(begun);
    begun.next();
  }

  /** Whether this replica is still reading its records. */
  public boolean isReading() {
    return reading.isPresent();
  }

  public void end() {
    reading.ifPresent(Reading::close);
    reading = Optional.empty();
  }

  private void finished(long round, List<Long> digests) {
    end();
    AuditReport report =
        new AuditReport(replica.arc, replica.generation(), replica.term(), round, digests);
    if (replica.isLeader()) {
      judge.accept(replica.node.self(), report);
    } else {
      replica.leader().ifPresent(leader -> replica.node.send(leader, report));
    }
  }

  /** One pass over the records. */
  private final class Reading {
    private final long round;
    private final Arc arc = replica.range();
    private final ArcStorage.View view = replica.node.storage.view();
    private final Digests digests = new Digests(arc);
    private Optional<ArcStorage.RecordKey> cursor = Optional.empty();
    private Timer timer = Timer.NONE;
    private final Prefetch prefetch = new Prefetch(replica.node.storage);

    Reading(long round) {
      this.round = round;
    }

    void next() {
      // The view shares its blocks with the current records, some of which are newer.
      if (!prefetch.isReady(Reads.chunk(arc, cursor, 2 * CHUNK_BYTES), this::next)) {
        return;
      }
      List<ArcStorage.StoredRecord> chunk = view.scan(arc, cursor, CHUNK_BYTES);
      chunk.forEach(digests::add);
      if (chunk.isEmpty()) {
        finished(round, digests.sums());
      } else {
        cursor = Optional.of(ArcStorage.StoredRecord.lastKey(chunk));
        timer = replica.node.world.after(BETWEEN_CHUNKS, this::next);
      }
    }

    void close() {
      timer.cancel();
      prefetch.cancel();
      view.close();
    }
  }
}
