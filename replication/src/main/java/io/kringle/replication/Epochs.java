package io.kringle.replication;

import io.kringle.common.Ranges;

/**
 * Keeps the record versions and fencing tokens of a key range rising across forced recoveries: the
 * highest version that it is known to have reached, and its number of recoveries.
 *
 * @param version a record version
 * @param recoveries a number of recoveries, which determines the epoch of fencing tokens
 */
public record Epochs(long version, int recoveries) {
  /** Those of a new ring. */
  public static final Epochs NONE = new Epochs(0, 0);

  /** Checks the ranges. */
  public Epochs {
    Ranges.notNegative("a version", version);
    Ranges.notNegative("the number of recoveries", recoveries);
  }

  /** Returns the higher of each. */
  public Epochs max(Epochs other) {
    return new Epochs(Math.max(version, other.version), Math.max(recoveries, other.recoveries));
  }
}
