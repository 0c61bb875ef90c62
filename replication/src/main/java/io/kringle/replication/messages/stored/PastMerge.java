package io.kringle.replication.messages.stored;

import io.kringle.common.Ranges;
import io.kringle.ring.Id;
import io.kringle.ring.Message;

/**
 * Describes a completed merge of two adjacent key ranges (arcs), for replicas that missed it.
 *
 * @param left number of the first arc, whose log committed the merge
 * @param right number of the second arc
 * @param index of the {@link Entry.CommitMerge}; 0 if unknown
 * @param term of that entry, or a later one
 * @param number of the merged arc
 * @param whole the first or a later configuration of the merged arc
 */
public record PastMerge(
    long left, long right, long index, long term, long number, Configuration whole)
    implements Message {
  public PastMerge {
    Ranges.notNegative("an index", index);
    FieldRanges.sameLineage(whole.generation(), term);
  }

  /** Describes the merge by an entry of the left arc. No split can yield the same arc number. */
  public static PastMerge by(long left, long index, Entry.CommitMerge entry, Configuration before) {
    return new PastMerge(
        left,
        entry.right(),
        index,
        entry.term(),
        entry.number() == PastSplit.DERIVED
            ? PastSplit.deriveNumber(left, index, entry.right())
            : entry.number(),
        before.mergedBy(entry));
  }

  /** Describes an arc of which only the successor is known. */
  public static PastMerge into(long arc, long successor, long term, Configuration whole) {
    return new PastMerge(arc, arc, 0, term, successor, whole);
  }

  /**
   * Whether this can be the merge of these two arcs. If only the left arc's successor is known, it
   * can if the successor covers their border. Had it covered the border and lost it, most members
   * of the right arc would have ended their replicas, so no leader of that arc could act on the
   * answer.
   */
  public boolean canBeOf(long left, long right, Id border) {
    boolean isExact = this.left != this.right;
    return isExact ? this.left == left && this.right == right : whole.arc().contains(border);
  }
}
