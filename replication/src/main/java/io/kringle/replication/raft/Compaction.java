package io.kringle.replication.raft;

import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.context.ReplicationContext;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Compacts the Raft log. Whenever half of the limit has been applied, it discards the entries
 * before the previous such point. So lagging members find between half of the limit and all of it.
 *
 * <p>That is only seconds of writes, while a snapshot of a large arc takes minutes, and restarts if
 * its log is discarded. So the log may grow as large as the arc for a member that needs it. For one
 * that is merely behind, perhaps because it has crashed, all others wait as long as for a restart.
 */
final class Compaction {
  /** Even a small arc retains this multiple of the limit during a snapshot or a planned absence. */
  private static final int MIN_RETAINED_FACTOR = 64;

  private static final int OVERHEAD = 64;

  private final Replica replica;
  private final ReplicationContext node;
  private final LogApplier.Listener members;

  /** The cuts that wait for a member, oldest first. */
  private final Deque<Cut> delayed = new ArrayDeque<>();

  private long delayedBytes;

  /** The estimated size of the arc when the delay began, and so without the retained log. */
  private long arcBytes;

  private long cutIndex;
  private long bytes;
  private long needed = Long.MAX_VALUE;

  private record Cut(long index, long bytes, long dueAt) {}

  Compaction(Replica replica, LogApplier.Listener members) {
    this.replica = replica;
    this.node = replica.node;
    this.members = members;
    this.cutIndex = replica.log.base();
  }

  void applied(int entryBytes) {
    bytes += OVERHEAD + entryBytes;
  }

  /** Retains the log after {@code index}. */
  void keep(long index) {
    needed = index;
  }

  long needed() {
    needed = members.needed(needed);
    return needed;
  }

  void run() {
    ReplicationConfig.Log limit = node.config.log();
    long entries = replica.applied() - Math.max(cutIndex, replica.log.base());
    if (entries < Math.max(1, limit.entries() / 2) && bytes < limit.bytes() / 2) {
      return;
    }
    if (delayed.isEmpty()) {
      // A node has about as many replicas as an arc has members.
      arcBytes = node.storage.storedBytes().orElse(0) / node.config.replicas();
    }
    delayed.add(new Cut(cutIndex, bytes, node.world.now()));
    delayedBytes += bytes;
    cutIndex = replica.applied();
    bytes = 0;
    release();
  }

  /** Makes the cuts that need not wait any longer. Also called periodically, for an idle arc. */
  void release() {
    if (delayed.isEmpty()) {
      return;
    }
    long retained = retainedAfter();
    while (!delayed.isEmpty() && delayed.getFirst().index() <= retained) {
      Cut cut = delayed.remove();
      delayedBytes -= cut.bytes();
      replica.writeBack.compactLog(cut.index());
    }
  }

  /** Returns the index after which the log must stay. */
  private long retainedAfter() {
    boolean fitsArc = delayedBytes <= arcBytes && !node.isSpaceLow();
    boolean fitsMinimum = delayedBytes <= (long) MIN_RETAINED_FACTOR * node.config.log().bytes();
    long waitedNanos = node.world.now() - delayed.getFirst().dueAt();
    boolean mayWait = fitsArc && waitedNanos < node.config.stop().keepPlace().toNanos();
    return Math.min(
        fitsArc || fitsMinimum ? needed() : Long.MAX_VALUE,
        mayWait ? members.oldestMatch() : Long.MAX_VALUE);
  }
}
