package io.kringle.replication.internal.consensus;

import io.kringle.replication.ReplicationConfig;
import java.util.function.LongUnaryOperator;

/**
 * Decides when a log is cut. Each time that half of the allowed length was applied, everything
 * before the last such moment goes, so that between half of the limit and all of it stays for
 * members that lag behind.
 */
final class Compaction {
  /**
   * How many times the allowed length is kept while a member is being filled; with more than that
   * it is begun anew.
   */
  private static final int MAX_LOG_FACTOR = 32;

  private static final int OVERHEAD = 64;

  private final Replica replica;
  private final LongUnaryOperator neededByMembers;
  private long cutIndex;
  private long bytes;
  private long delayedBytes;
  private long needed = Long.MAX_VALUE;

  /**
   * Nothing is cut yet.
   *
   * @param neededByMembers the log after this index is needed by members, given what was needed
   *     before
   */
  Compaction(Replica replica, LongUnaryOperator neededByMembers) {
    this.replica = replica;
    this.neededByMembers = neededByMembers;
    this.cutIndex = replica.log.base();
  }

  /** An entry with a value of this size. */
  void applied(int valueBytes) {
    bytes += OVERHEAD + valueBytes;
  }

  /** The log after {@code index} is needed. */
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
      cut();
    }
    cutIndex = replica.applied();
    bytes = 0;
  }

  private void cut() {
    long to = Math.min(cutIndex, replica.log.durable());
    if (to > replica.log.base()) {
      replica.log.compactTo(to);
      replica.metaChanged();
    }
  }
}
