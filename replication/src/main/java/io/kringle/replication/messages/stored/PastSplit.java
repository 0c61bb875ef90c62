package io.kringle.replication.messages.stored;

import io.kringle.common.Ranges;
import io.kringle.ring.Added;
import io.kringle.ring.Message;

/**
 * Describes a completed split of a key range (arc), for replicas that missed it.
 *
 * @param index of its log entry, whose term is {@code term}
 * @param half the first configuration of the new arc
 * @param number of the new arc, or {@link #DERIVED}
 */
public record PastSplit(
    long index, long term, Configuration half, @Added(omitZero = true) long number)
    implements Message {
  /**
   * Says that the number of a new arc follows from the entry that creates it. A leader always
   * writes this; a migration states the numbers that some replicas may already use.
   */
  public static final long DERIVED = 0;

  public PastSplit {
    Ranges.notNegative("an index", index);
    FieldRanges.sameLineage(half.generation(), term);
  }

  public PastSplit(long index, long term, Configuration half) {
    this(index, term, half, DERIVED);
  }

  /** Returns the number of the arc that this split has taken from another. */
  public long numberOfHalf(long arc) {
    return number == DERIVED ? deriveNumber(arc, index, half.from().high()) : number;
  }

  /**
   * Derives the number of a new arc from the log entry that creates it. The index alone does not
   * identify that entry: after disks have lost writes, two histories of an arc may each have a
   * split there. With one number for both halves, the recovery of one would discard the other. The
   * term is left out, so that histories that make the same change create the same arc, whose
   * replicas can then compare their logs.
   *
   * @param operand what the entry splits off or merges with
   */
  static long deriveNumber(long arc, long index, long operand) {
    return mix(mix(arc, index), operand);
  }

  /** The finalizer of splitmix64. */
  private static long mix(long hash, long value) {
    long mixed = (hash ^ value * 0x9E3779B97F4A7C15L) + 0x9E3779B97F4A7C15L;
    mixed = (mixed ^ mixed >>> 30) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
    return mixed ^ mixed >>> 31;
  }
}
