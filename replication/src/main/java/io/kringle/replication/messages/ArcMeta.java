package io.kringle.replication.messages;

import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.Optional;

/**
 * What a member keeps on disk about an arc, besides log and records.
 *
 * @param configuration as of {@code applied}; later ones are found in the log
 * @param term highest that it has heard of
 * @param vote the candidate that it voted for in that term
 * @param base index of the last entry that is no longer in the log
 * @param baseTerm term of that entry
 * @param applied records contain at least the entries up to here, and maybe some of the later ones
 * @param installing a snapshot is being received, so that the records are of no use yet
 * @param cursor key of the last record that was received of it
 * @param splits what the arc has been through, the latest last
 * @param watermark what is left of tombstones, as of {@code applied}
 * @param time of the arc's clock, at the least
 */
public record ArcMeta(
    Configuration configuration,
    long term,
    Optional<Peer> vote,
    long base,
    long baseTerm,
    long applied,
    boolean installing,
    Optional<String> cursor,
    List<PastSplit> splits,
    TombstoneWatermark watermark,
    long time)
    implements Message {
  public ArcMeta {
    splits = List.copyOf(splits);
  }

  /**
   * Of a replica that goes on from this one by itself alone. Indexes and terms begin where its
   * lineage does, so that nothing which others decide has the same.
   */
  public ArcMeta recovered(Configuration alone) {
    long first = alone.generation();
    return new ArcMeta(
        alone,
        first,
        Optional.empty(),
        first,
        first,
        first,
        false,
        Optional.empty(),
        splits,
        watermark,
        time);
  }

  /** Of a replica without records, which is to be filled. */
  public static ArcMeta awaitingSnapshot(Configuration configuration, long term) {
    return new ArcMeta(
        configuration,
        term,
        Optional.empty(),
        0,
        0,
        0,
        true,
        Optional.empty(),
        List.of(),
        TombstoneWatermark.NONE,
        0);
  }

  /** Returns the metadata of a new replica that has all records, and an empty log after index. */
  public static ArcMeta startingAt(
      Configuration configuration, long term, long index, TombstoneWatermark watermark, long time) {
    return new ArcMeta(
        configuration,
        term,
        Optional.empty(),
        index,
        term,
        index,
        false,
        Optional.empty(),
        List.of(),
        watermark,
        time);
  }
}
