package io.kringle.tasks.protocol.partition;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * Decides how long a cron schedule may wait for a time of day that was set back. Waiting avoids
 * repeated runs, but a clock that was far ahead would silence the schedule for as long.
 */
final class ClockCorrections {
  /** The wait after a correction. It covers the usual skew between two leaders. */
  static final long SHORT_WAIT_MILLIS = Duration.ofMinutes(1).toMillis();

  /** The wait if this leader has not seen the clock jump ahead. */
  private static final long LONG_WAIT_MILLIS = Duration.ofMinutes(10).toMillis();

  /** The first reading counts as a step back, since the previous leader may have been ahead. */
  private long latestOffset = Long.MAX_VALUE;

  private long lowestOffset = Long.MAX_VALUE;

  /**
   * Returns the maximum wait in milliseconds, if the time of day has gone back.
   *
   * @param offset the time of day minus the time of the partition, in milliseconds
   */
  OptionalLong observe(long offset) {
    boolean isSetBack = offset + SHORT_WAIT_MILLIS < latestOffset;
    boolean undoesJump = offset + SHORT_WAIT_MILLIS >= lowestOffset;
    latestOffset = offset;
    lowestOffset = Math.min(lowestOffset, offset);
    return isSetBack
        ? OptionalLong.of(undoesJump ? SHORT_WAIT_MILLIS : LONG_WAIT_MILLIS)
        : OptionalLong.empty();
  }
}
