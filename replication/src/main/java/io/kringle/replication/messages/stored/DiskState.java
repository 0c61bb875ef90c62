package io.kringle.replication.messages.stored;

import io.kringle.common.Ranges;
import io.kringle.replication.Integrity;

/**
 * A node's count of stored write batches, sent with votes and acknowledgements to reveal data loss.
 *
 * @param bootId drawn at random at each start, and after each loss
 * @param start the sequence number when that was drawn
 * @param sequence the current sequence number
 * @param integrity of the replica that sends the message
 */
public record DiskState(long bootId, long start, long sequence, Integrity integrity) {
  public DiskState {
    Ranges.notNegative("a sequence number", start);
    Ranges.atLeast("a sequence number", start, sequence);
  }
}
