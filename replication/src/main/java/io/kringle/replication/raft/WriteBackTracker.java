package io.kringle.replication.raft;

import io.kringle.common.Result;
import io.kringle.replication.ArcStorage;
import java.time.Duration;

/**
 * Tracks which applied entries have reached the disk as rows. The storage may keep rows in memory
 * for some seconds, and only the log restores them after a crash.
 *
 * <p>Invariants: neither the stored applied index nor the base of the log exceeds {@link #written},
 * which is not before the applied configuration.
 */
final class WriteBackTracker {
  /** Limits what a restart replays of the entries whose rows were written. */
  private static final long SAVE_AFTER_BYTES = 1 << 20;

  /**
   * Only the stored position tells a crashed replica that the end of its log was committed, and so
   * must not yield to a leader that has lost it. A write for every entry would cost too much.
   */
  private static final long POSITION_INTERVAL = Duration.ofMillis(20).toNanos();

  private final Replica replica;
  private int pendingBatches;
  private long written;
  private long savedAtBytes;
  private long positionDueAt;
  private boolean isCheckpointDue;

  WriteBackTracker(Replica replica) {
    this.replica = replica;
    this.positionDueAt = replica.node.world.now();
  }

  /** Stores the rows of the entries from {@code first} to {@code last}. */
  void store(ArcStorage.Batch batch, long first, long last) {
    if (pendingBatches++ == 0) {
      written = first - 1;
    }
    replica.node.storage.commitReplayable(batch, result -> onWritten(result, last));
    long now = replica.node.world.now();
    if (now - positionDueAt >= 0) {
      positionDueAt = now + POSITION_INTERVAL;
      replica.node.storage.writeReplayableMeta();
    }
  }

  private void onWritten(Result<Void> result, long last) {
    replica.checked(result);
    if (replica.isAlive()) {
      pendingBatches--;
      written = Math.max(written, last);
      if (replica.log.written() - savedAtBytes >= SAVE_AFTER_BYTES) {
        replica.metaChanged();
      }
    }
  }

  /** Returns the index up to which all rows become durable no later than the next save. */
  long written() {
    return pendingBatches == 0 ? replica.applied() : written;
  }

  /** Compacts the log up to an index, as far as both its entries and their rows are on disk. */
  void compactLog(long index) {
    long to = Math.min(index, Math.min(replica.log.durable(), written()));
    if (to > replica.log.base()) {
      replica.log.compactTo(to);
      replica.metaChanged();
    }
  }

  /** Makes the next save wait for all applied rows. */
  void checkpoint() {
    written = replica.applied();
    isCheckpointDue = true;
    replica.metaChanged();
  }

  boolean isCheckpointDue() {
    return isCheckpointDue;
  }

  void saved() {
    isCheckpointDue = false;
    savedAtBytes = replica.log.written();
  }
}
