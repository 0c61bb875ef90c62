package io.kringle.replication.messages;

import io.kringle.ring.Id;
import io.kringle.ring.Message;

/**
 * Two neighbouring arcs have been merged: for members that missed it.
 *
 * @param left number of the first of both, in whose log it was decided
 * @param right number of the other
 * @param index of the {@link Entry.CommitMerge}; 0 if that is not known any more
 * @param term of that entry, or a later one
 * @param number of the arc of both
 * @param whole the arc of both, as it was born or later
 */
public record PastMerge(
    long left, long right, long index, long term, long number, Configuration whole)
    implements Message {
  public PastMerge {
    FieldRanges.notNegative("an index", index);
    FieldRanges.sameLineage(whole.generation(), term);
  }

  /**
   * As an entry of the left arc's log decides it. An entry splits or merges, so no other arc has
   * this number.
   */
  public static PastMerge by(long left, long index, Entry.CommitMerge entry, Configuration before) {
    return new PastMerge(
        left,
        entry.right(),
        index,
        entry.term(),
        PastSplit.numberOfHalf(left, index),
        before.mergedBy(entry));
  }

  /** Another arc is known to have the place of this one. */
  public static PastMerge into(long arc, long successor, long term, Configuration whole) {
    return new PastMerge(arc, arc, 0, term, successor, whole);
  }

  /**
   * Whether this can be the merge of these two arcs. Where it is only known what has the place of
   * the left one, it can if that has the border between them. Had it ever had the border and lost
   * it, most members of the right arc would have ended their replicas by then; so that arc has no
   * leader any more that could act on the answer.
   */
  public boolean canBeOf(long left, long right, Id border) {
    boolean isExact = this.left != this.right;
    return isExact ? this.left == left && this.right == right : whole.arc().contains(border);
  }
}
