package io.kringle.replication.raft;

import io.kringle.replication.ReplicationConfig;
import java.util.function.LongUnaryOperator;

/**
 * Compacts the Raft log. Whenever half of the limit has been applied, it discards the entries
 * before the previous such point. So lagging members find between half of the limit and all of it.
 */
final class Compaction {
  /** The log may grow to this multiple of its limit during a snapshot, which then restarts. */
  private static final int MAX_LOG_FACTOR = 32;

  private static final int OVERHEAD = 64;

  private final Replica replica;
  private final LongUnaryOperator neededByMembers;
  private long cutIndex;
  private long bytes;
  private long delayedBytes;
  private long needed = Long.MAX_VALUE;

  /** {@code neededByMembers} maps the previously needed index to the one that members need now. */
  Compaction(Replica replica, LongUnaryOperator neededByMembers) {
    this.replica = replica;
    this.neededByMembers = neededByMembers;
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
    needed = neededByMembers.applyAsLong(needed);
    return needed;
  }

  void run() {
    ReplicationConfig config = replica.node.config;
    long entries = replica.applied() - Math.max(cutIndex, replica.log.base());
    if (entries < Math.max(1, config.log().entries() / 2) && bytes < config.log().bytes() / 2) {
      return;
    }
    if (needed() < cutIndex && delayedBytes < (long) MAX_LOG_FACTOR * config.log().bytes()) {
      delayedBytes += bytes;
    } else {
      delayedBytes = 0;
      replica.writeBack.compactLog(cutIndex);
    }
    cutIndex = replica.applied();
    bytes = 0;
  }
}
