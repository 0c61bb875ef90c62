package io.kringle.spi;

/**
 * Identifies one restore of a backup, and sets how far it advances record versions and fencing
 * tokens. A repeated restore must use an equal plan.
 *
 * @param backup identifies the content of the backup
 * @param versionBase is added to the versions of records; 0 to 2^59
 * @param recoveries the number of recoveries that each restored arc counts as having had, which
 *     determines the next fencing tokens; 0 to 2^17
 */
public record RestorePlan(long backup, long versionBase, int recoveries) {
  /** A version is an epoch followed by this many bits that count writes. */
  private static final int COUNT_BITS = 40;

  private static final long MAX_VERSION_BASE = 1L << 59;
  private static final int MAX_RECOVERIES = 1 << 17;

  /** Checks the ranges. */
  public RestorePlan {
    if (versionBase < 0
        || versionBase > MAX_VERSION_BASE
        || recoveries < 0
        || recoveries > MAX_RECOVERIES) {
      throw new IllegalArgumentException(
          "the versions or fencing tokens of the restored ring would be out of range");
    }
  }

  /**
   * Returns a plan that skips epochs of versions and of fencing tokens.
   *
   * @param version the highest version in the backup
   * @param recoveries the highest number of recoveries in the backup
   * @throws IllegalArgumentException if the result is out of range
   */
  public static RestorePlan skipping(int epochs, long backup, long version, int recoveries) {
    return new RestorePlan(
        backup, ((version >> COUNT_BITS) + epochs) << COUNT_BITS, recoveries + epochs);
  }

  /** Returns the start of the epoch after that of a version; it saturates. */
  public static long nextEpoch(long version) {
    return Math.min(version | ((1L << COUNT_BITS) - 1), Long.MAX_VALUE - 1) + 1;
  }

  /** Returns the version with which a record is restored. */
  public long versionOf(long original) {
    return versionBase + (original & ((1L << COUNT_BITS) - 1));
  }

  /**
   * Returns the version with which a record is merged into a ring that has not reached its original
   * version. It lies half an epoch below {@link #versionOf}, so that a later restore of the same
   * backup exceeds the versions of that ring too.
   */
  public long mergedVersionOf(long original) {
    return Math.max(original, versionOf(original) - (1L << (COUNT_BITS - 1)));
  }
}
