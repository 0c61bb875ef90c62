package io.kringle.replication.records;

import io.kringle.replication.context.ReplicationContext;

/**
 * Limits the stored values that one step reads to decide many writes. A delete or an expiry is
 * small, but reads its record, so a limit on their number would let a step read hundreds of
 * megabytes.
 */
final class ReadBudget {
  static final int BYTES = 4 << 20;

  private final ReplicationContext node;
  private final long start;

  /** Starts the budget of the current step. */
  ReadBudget(ReplicationContext node) {
    this.node = node;
    this.start = node.valueBytesRead;
  }

  /** Returns whether the remaining writes belong in a later step. */
  boolean isSpent() {
    return node.valueBytesRead - start > BYTES;
  }
}
