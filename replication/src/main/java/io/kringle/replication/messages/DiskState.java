package io.kringle.replication.messages;

import io.kringle.replication.ArcStorage;

/**
 * How far a node's storage is; goes with whatever it promises.
 *
 * @param bootId drawn at random when the node started
 * @param start {@link ArcStorage#sequence} when the node started
 * @param sequence the same now
 */
public record DiskState(long bootId, long start, long sequence) {
  public DiskState {
    FieldRanges.notNegative("a sequence number", start);
    FieldRanges.atLeast(start, "a sequence number", sequence);
  }
}
