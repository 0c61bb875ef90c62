package io.kringle.replication.arcs.leader;

import io.kringle.common.Timer;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.StorageReader;
import io.kringle.replication.context.Prefetch;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.raft.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Scans all stored rows of a key range in chunks, for the Raft leader's background work, after its
 * election and then periodically. So they find their cleanup work and their deadlines.
 */
public final class Sweeper {
  private static final int CHUNK_BYTES = 64 * 1024;
  private static final Duration BETWEEN_CHUNKS = Duration.ofMillis(10);
  private static final Duration MIN_PAUSE = Duration.ofSeconds(1);
  private static final Duration MAX_PAUSE = Duration.ofMinutes(10);

  /**
   * The grace period of obsolete data, and the pause between rounds, while space is low. A delete
   * may leave a marker that is as large as the row was, so deleting alone frees nothing.
   */
  private static final Duration LOW_SPACE_DELAY = Duration.ofSeconds(5);

  /** Space counts as low for this much longer, so collection passes the threshold. */
  private static final Duration LOW_SPACE_LINGER = Duration.ofMinutes(1);

  private final Replica replica;
  private final ReplicationContext node;
  private final Leadership leadership;
  private final List<LeaderDuty> duties;
  private Optional<ArcStorage.RecordKey> cursor = Optional.empty();
  private boolean isInFirstPass = true;
  private Timer timer = Timer.NONE;
  private final Prefetch prefetch;

  /** When the last round ended; empty during a round. */
  private OptionalLong idleSince = OptionalLong.empty();

  Sweeper(Replica replica, Leadership leadership, List<LeaderDuty> duties) {
    this.replica = replica;
    this.node = replica.node;
    this.leadership = leadership;
    this.duties = duties;
    this.prefetch = new Prefetch(node.storage);
  }

  void begin() {
    timer = node.world.after(BETWEEN_CHUNKS, this::step);
  }

  /** Starts over, as after an election, because the data was replaced. */
  void restart() {
    end();
    cursor = Optional.empty();
    isInFirstPass = true;
    idleSince = OptionalLong.empty();
    begin();
  }

  void end() {
    timer.cancel();
    prefetch.cancel();
  }

  /** Whether records are left that this leader has not seen, and that may have deadlines. */
  boolean isInFirstPass() {
    return isInFirstPass;
  }

  /** Starts the next round early if space is low, or a duty asks for it. Called twice a second. */
  void expedite() {
    if (!leadership.members.allHaveSpace()) {
      node.noteLowSpace();
    }
    if (idleSince.isPresent()
        && node.world.now() - idleSince.getAsLong() >= LOW_SPACE_DELAY.toNanos()
        && (isSpaceLow(node) || duties.stream().anyMatch(LeaderDuty::needsSweep))) {
      timer.cancel();
      step();
    }
  }

  private static boolean isSpaceLow(ReplicationContext node) {
    return node.wasSpaceLowWithin(LOW_SPACE_LINGER);
  }

  private void step() {
    if (idleSince.isPresent()) {
      duties.forEach(LeaderDuty::sweepBegins);
    }
    idleSince = OptionalLong.empty();
    if (!leadership.mayPropose() || replica.marks().isClosed()) {
      // Retry soon: expiry and other pending work of the duties depend on the sweep.
      timer = node.world.after(MIN_PAUSE, this::step);
      return;
    }
    if (!prefetch.isReady(this::dryRun, this::step)) {
      return;
    }
    List<ArcStorage.StoredRecord> chunk = node.storage.scan(replica.range(), cursor, CHUNK_BYTES);
    sweep(chunk);
    isInFirstPass &= !chunk.isEmpty();
    cursor =
        chunk.isEmpty() ? Optional.empty() : Optional.of(ArcStorage.StoredRecord.lastKey(chunk));
    if (replica.isLeader()) {
      idleSince = chunk.isEmpty() ? OptionalLong.of(node.world.now()) : OptionalLong.empty();
      timer = node.world.after(chunk.isEmpty() ? pause() : BETWEEN_CHUNKS, this::step);
    }
  }

  private void dryRun(StorageReader reader) {
    List<ArcStorage.StoredRecord> chunk = reader.scan(replica.range(), cursor, CHUNK_BYTES);
    duties.forEach(duty -> duty.dryRunSweep(reader, chunk));
  }

  private Duration pause() {
    long wanted = node.config.sweepInterval().toNanos();
    return Duration.ofNanos(Math.max(MIN_PAUSE.toNanos(), Math.min(wanted, MAX_PAUSE.toNanos())));
  }

  private void sweep(List<ArcStorage.StoredRecord> chunk) {
    List<DecodedRow> rows = new ArrayList<>();
    for (ArcStorage.StoredRecord item : chunk) {
      Optional<Stored> stored = RecordChecksum.open(node.codec, item.record());
      if (stored.isEmpty()) {
        replica.damaged(item.id());
        return;
      }
      rows.add(new DecodedRow(item.id(), item.key(), stored.get()));
    }
    duties.forEach(duty -> duty.sweep(rows));
  }

  /** Returns for how long data that is no longer needed may stay, given the usual time. */
  public static Duration gracePeriod(ReplicationContext node, Duration usual) {
    return isSpaceLow(node) && LOW_SPACE_DELAY.compareTo(usual) < 0 ? LOW_SPACE_DELAY : usual;
  }
}
