package io.kringle.storage.table;

import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;

/**
 * Estimates how many key-value records are stored in a range of ids. Ids are hashes, so the density
 * of a sample at the start of the arc stands for the whole. The count is exact if the sample
 * reaches the end. A full sample has a standard error of 3 %; large values shorten the sample and
 * raise the error.
 */
final class RecordCount {
  /** About a millisecond of iteration. */
  static final int SAMPLE_RECORDS = 1_000;

  /** An iterator reads values along with their keys, so large ones bound the sample as well. */
  static final int SAMPLE_BYTES = 8 << 20;

  private final Arc arc;
  private final ByteBudget budget = new ByteBudget(SAMPLE_BYTES);
  private long counted;
  private boolean full;
  private Id last;

  RecordCount(Arc arc) {
    this.arc = arc;
    this.last = arc.from();
  }

  boolean wantsMore() {
    return !full;
  }

  /** Counts a row, unless the sample is full: then the row proves that there are more. */
  boolean add(Row row) {
    full = counted == SAMPLE_RECORDS || budget.isSpent();
    if (!full) {
      counted += StorageKeys.isValue(Keys.recordKey(row.key()).key()) ? 0 : 1;
      last = Id.fromBytes(row.key().array(), 0);
      budget.spend(row.value().size());
    }
    return !full;
  }

  long estimate() {
    if (!full) {
      return counted;
    }
    double covered = Math.max(1, length(arc.from(), last));
    return Math.max(counted, Math.round(counted * (length(arc.from(), arc.to()) / covered)));
  }

  /** Returns the clockwise distance in units of 2<sup>96</sup>; equal ids mean the whole circle. */
  private static double length(Id from, Id to) {
    long high = to.minus(from).high();
    double unsigned = (high >>> 1) * 2.0 + (high & 1);
    return from.equals(to) ? 0x1p64 : unsigned;
  }
}
