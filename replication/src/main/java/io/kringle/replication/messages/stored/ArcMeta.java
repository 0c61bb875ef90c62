package io.kringle.replication.messages.stored;

import io.kringle.common.Ranges;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The persistent metadata of a Raft replica, stored beside its log and records.
 *
 * @param configuration as of {@code applied}; later ones are in the log
 * @param term the current term
 * @param vote the candidate voted for in that term
 * @param base index of the last compacted entry, whose term is {@code baseTerm}
 * @param terms of the compacted entries, oldest first, as far as they are known
 * @param applied the records reflect at least the entries up to this index
 * @param installing whether a snapshot is being installed, so that the records are unusable
 * @param cursor key of the last installed record
 * @param splits the arc's past splits, oldest first
 * @param marks as of {@code applied}
 * @param time a lower bound of the arc's clock
 * @param copied the records that came from other replicas may reflect the entries up to this index
 * @param kept the age of the records that the snapshot has not replaced yet
 */
public record ArcMeta(
    Configuration configuration,
    long term,
    Optional<Peer> vote,
    long base,
    long baseTerm,
    List<TermStart> terms,
    long applied,
    boolean installing,
    Optional<String> cursor,
    List<PastSplit> splits,
    ArcMarks marks,
    long time,
    long copied,
    Age kept)
    implements Message {

  /**
   * How recent the records of a replica are. A recovery compares replicas by this.
   *
   * @param generation of the configuration under which they were written
   * @param index the entry up to which they cover the whole range, perhaps with gaps; 0 if the
   *     replica has only the beginning of a snapshot, or nothing
   */
  public record Age(long generation, long index) {
    public static final Age NONE = new Age(0, 0);

    public Age {
      Ranges.notNegative("a generation", generation);
      Ranges.notNegative("an index", index);
    }
  }

  public ArcMeta {
    terms = List.copyOf(terms);
    splits = List.copyOf(splits);
  }

  /**
   * Returns the metadata after a forced recovery. Indexes and terms start at the new lineage, so
   * that they differ from anything that other members commit. Record versions skip those that may
   * have been lost, and the marks report a possible loss.
   */
  public ArcMeta recovered(Configuration alone, Instant now) {
    long first = alone.generation();
    return withEmptyLog(alone, first, first, splits, marks.recovered(first, now), time);
  }

  /** Returns the metadata of an empty replica that waits for a snapshot. */
  public static ArcMeta awaitingSnapshot(Configuration configuration, long term) {
    return keepingRecords(configuration, term, 0, ArcMarks.NONE, 0);
  }

  /**
   * Returns the metadata of a replica that waits for a snapshot, and until then keeps outdated or
   * incomplete records. Only an operator's recovery uses them.
   *
   * @param index the last entry that the records may reflect
   */
  public static ArcMeta keepingRecords(
      Configuration configuration, long term, long index, ArcMarks marks, long time) {
    return keepingRecords(
        configuration, term, new Age(configuration.generation(), index), marks, time);
  }

  /** Does the same for records that may be older than the configuration. */
  public static ArcMeta keepingRecords(
      Configuration configuration, long term, Age kept, ArcMarks marks, long time) {
    return new ArcMeta(
        configuration,
        term,
        Optional.empty(),
        0,
        0,
        List.of(),
        0,
        true,
        Optional.empty(),
        List.of(),
        marks,
        time,
        kept.index(),
        kept);
  }

  /** Returns the metadata of a new replica that has all records, and an empty log after index. */
  public static ArcMeta startingAt(
      Configuration configuration, long term, long index, ArcMarks marks, long time) {
    return withEmptyLog(configuration, term, index, List.of(), marks, time);
  }

  private static ArcMeta withEmptyLog(
      Configuration group,
      long term,
      long index,
      List<PastSplit> splits,
      ArcMarks marks,
      long time) {

    return new ArcMeta(
        group,
        term,
        Optional.empty(),
        index,
        term,
        List.of(),
        index,
        false,
        Optional.empty(),
        splits,
        marks,
        time,
        0,
        Age.NONE);
  }
}
