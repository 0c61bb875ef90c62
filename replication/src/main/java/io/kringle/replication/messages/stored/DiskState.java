package io.kringle.replication.messages.stored;

import io.kringle.common.Ranges;
import io.kringle.replication.ArcStorage;

/**
 * A node's count of stored write batches, sent with votes and acknowledgements to reveal data loss.
 *
 * @param bootId drawn at random at each start
 * @param start the {@link ArcStorage#sequence} at the start
 * @param sequence the current sequence number
 */
public record DiskState(long bootId, long start, long sequence) {
  public DiskState {
    Ranges.notNegative("a sequence number", start);
    Ranges.atLeast("a sequence number", start, sequence);
  }
}
