package io.kringle.replication.arcs.transfer;

import io.kringle.common.Timer;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.context.BackgroundReads;
import io.kringle.replication.context.BackgroundReads.Priority;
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
  private final Replica replica;
  private final RecordConsistency consistency;
  private final BiConsumer<Peer, AuditReport> judge;
  private Optional<Reading> reading = Optional.empty();
  private Duration readingTime = Duration.ZERO;
  private Duration readingCost = Duration.ZERO;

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
    begun.next(Optional.empty());
  }

  /** Whether this replica is still reading its records. */
  public boolean isReading() {
    return reading.isPresent();
  }

  /** Returns how long the last complete reading took. */
  public Duration readingTime() {
    return readingTime;
  }

  /** Returns the part of {@link #readingTime} in which it neither paused nor yielded. */
  public Duration readingCost() {
    return readingCost;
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
    private final long begunAt = replica.node.world.now();
    private final Arc arc = replica.range();
    private final ArcStorage.View view = replica.node.storage.view();
    private final Digests digests = new Digests(arc);
    private Optional<BackgroundReads.Chunk> job = Optional.empty();
    private Duration cost = Duration.ZERO;

    Reading(long round) {
      this.round = round;
    }

    void next(Optional<ArcStorage.RecordKey> after) {
      job =
          Optional.of(
              replica.node.background.submit(
                  Priority.ROUTINE, view, codec -> hashChunk(after), this::hashed));
    }

    private void hashed(Optional<ArcStorage.RecordKey> last) {
      cost = cost.plus(job.orElseThrow().cost());
      if (last.isEmpty()) {
        readingTime = Duration.ofNanos(replica.node.world.now() - begunAt);
        readingCost = cost;
        finished(round, digests.sums());
      } else {
        next(last);
      }
    }

    /** Runs on another thread, which has the digests to itself meanwhile. */
    private Optional<ArcStorage.RecordKey> hashChunk(Optional<ArcStorage.RecordKey> after) {
      List<ArcStorage.StoredRecord> chunk = view.scan(arc, after, BackgroundReads.CHUNK_BYTES);
      chunk.forEach(digests::add);
      return chunk.isEmpty()
          ? Optional.empty()
          : Optional.of(ArcStorage.StoredRecord.lastKey(chunk));
    }

    void close() {
      job.ifPresent(Timer::cancel);
      view.close();
    }
  }
}
