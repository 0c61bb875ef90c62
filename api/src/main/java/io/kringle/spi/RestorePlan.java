package io.kringle.spi;

import java.time.Instant;
import java.util.OptionalLong;

/**
 * Identifies one restore of a backup, and sets how far it advances record versions and fencing
 * tokens. A repeated restore has the same {@code backup}, and may have higher numbers.
 *
 * @param backup identifies the content of the backup
 * @param versionBase the version of the restored records, which later versions and all fencing
 *     tokens exceed; 0 to 2^59
 * @param recoveries the number of recoveries that each restored arc counts as having had; 0 to 2^17
 */
public record RestorePlan(long backup, long versionBase, int recoveries) {
  /** A version is an epoch followed by this many bits that count writes. */
  private static final int COUNT_BITS = 40;

  private static final long MAX_VERSION_BASE = 1L << 59;
  private static final int MAX_RECOVERIES = 1 << 17;

  /** Covers the recoveries that the original ring may have had since the backup. */
  private static final int SKIPPED_EPOCHS = 16;

  /** An epoch of fencing tokens has this many bits, and lasts until the next recovery. */
  public static final int TOKEN_COUNT_BITS = 42;

  /** Formats 1 to 3 stay below this version, so their epochs do not change in an upgrade. */
  public static final long FIRST_TIMED_VERSION = 1L << 48;

  /** Numbers that count from here stay below 2^53, which JSON parsers read exactly, until 2162. */
  private static final Instant ORIGIN = Instant.parse("2020-01-01T00:00:00Z");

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

  /**
   * Returns a plan whose numbers exceed those of every earlier ring. A backup cannot tell which
   * other rings were restored since, so the numbers follow the time of day, at a rate that no key
   * or lease reaches.
   *
   * @param taken when the backup was taken
   * @param least the plan that skips as many epochs beyond the backup as the operator has asked for
   * @throws IllegalArgumentException if the result is out of range
   */
  public static RestorePlan at(Instant now, Instant taken, RestorePlan least) {
    long base = numberAt(now);
    if (least.versionBase > base) {
      // The backup is ahead of the clock, so only its age tells restores apart.
      base =
          skipping(SKIPPED_EPOCHS, 0, least.versionBase, 0).versionBase
              + Math.max(0, base - numberAt(taken));
    }
    // A range that is declared empty derives its fencing tokens from the recoveries alone.
    int recoveries =
        Math.max(least.recoveries + SKIPPED_EPOCHS, (int) (base >> TOKEN_COUNT_BITS) + 1);
    return new RestorePlan(least.backup, base, recoveries);
  }

  /**
   * Returns the number at which a key range continues after a loss, if the range has been restored
   * and the clock is ahead of it. A skip without the clock could overtake the next restore.
   *
   * @param known the highest number that the range is known to have started from
   */
  public static OptionalLong afterLoss(long known, Instant now) {
    long base = numberAt(now);
    return followsClock(known) && base > known ? OptionalLong.of(base) : OptionalLong.empty();
  }

  /** Returns whether a version is high enough to stem from the time of a restore. */
  public static boolean followsClock(long version) {
    return version >= FIRST_TIMED_VERSION;
  }

  /** Counts microseconds in the first half of each epoch, which leaves the second for writes. */
  private static long numberAt(Instant time) {
    long micros = Math.max(0, time.toEpochMilli() - ORIGIN.toEpochMilli()) * 1_000;
    long half = 1L << (COUNT_BITS - 1);
    return (micros / half << COUNT_BITS) + micros % half;
  }

  /** Returns the start of the epoch after that of a version; it saturates. */
  public static long nextEpoch(long version) {
    return Math.min(version | ((1L << COUNT_BITS) - 1), Long.MAX_VALUE - 1) + 1;
  }
}
