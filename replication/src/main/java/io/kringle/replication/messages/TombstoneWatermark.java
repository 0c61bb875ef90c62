package io.kringle.replication.messages;

import io.kringle.ring.Message;

/**
 * The highest version and log index among the deleted keys whose deletion markers (tombstones) have
 * been purged. So no version is reused, and a retried write that may have been applied to one is
 * rejected.
 *
 * @param index the highest log index that any of them remembered
 * @param version the highest version that any of them had
 */
public record TombstoneWatermark(long index, long version) implements Message {
  /** The watermark before any collection. */
  public static final TombstoneWatermark NONE = new TombstoneWatermark(0, 0);

  public TombstoneWatermark raisedBy(Entry.Tombstone tombstone) {
    return new TombstoneWatermark(
        Math.max(index, tombstone.index()), Math.max(version, tombstone.version()));
  }
}
