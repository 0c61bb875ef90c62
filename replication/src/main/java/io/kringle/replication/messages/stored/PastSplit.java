package io.kringle.replication.messages.stored;

import io.kringle.common.Ranges;
import io.kringle.ring.Message;

/**
 * Describes a completed split of a key range (arc), for replicas that missed it.
 *
 * @param index of its log entry, whose term is {@code term}
 * @param half the first configuration of the new arc
 */
public record PastSplit(long index, long term, Configuration half) implements Message {
  public PastSplit {
    Ranges.notNegative("an index", index);
    FieldRanges.sameLineage(half.generation(), term);
  }

  /** Derives the number of the arc that entry {@code index} splits off (splitmix64's finalizer). */
  public static long numberOfHalf(long arc, long index) {
    long mixed = (arc ^ index * 0x9E3779B97F4A7C15L) + 0x9E3779B97F4A7C15L;
    mixed = (mixed ^ mixed >>> 30) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
    return mixed ^ mixed >>> 31;
  }
}
