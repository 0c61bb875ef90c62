package io.kringle.replication.messages;

import io.kringle.ring.Message;

/**
 * A split that an arc has been through, for members that missed it.
 *
 * @param index of its entry in the arc's log
 * @param term of that entry
 * @param half the part that became an arc of its own, as it was born
 */
public record PastSplit(long index, long term, Configuration half) implements Message {
  public PastSplit {
    FieldRanges.notNegative("an index", index);
    FieldRanges.sameLineage(half.generation(), term);
  }

  /**
   * The number of the arc that entry {@code index} of another splits off: every replica comes to
   * the same (splitmix64's finalizer).
   */
  public static long numberOfHalf(long arc, long index) {
    long mixed = (arc ^ index * 0x9E3779B97F4A7C15L) + 0x9E3779B97F4A7C15L;
    mixed = (mixed ^ mixed >>> 30) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
    return mixed ^ mixed >>> 31;
  }
}
