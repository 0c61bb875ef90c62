package io.kringle;

import java.time.Duration;
import java.time.Instant;

/**
 * The times at which a recurring task is enqueued, and the policy for missed and overlapping
 * occurrences.
 *
 * @param times an interval such as {@code every 15m}, a single time such as {@code once
 *     2030-01-01T00:00:00Z}, or a cron expression with a time zone such as {@code 0 3 * * *
 *     Europe/Berlin}
 * @param missed the maximum number of missed occurrences to catch up on, 0 to {@link #MAX_MISSED}.
 *     An occurrence is missed if no node could enqueue its task within a minute. The earliest
 *     occurrences that have not expired are caught up on, one at a time unless {@code overlaps} is
 *     set
 * @param overlaps whether a task is enqueued even if the previous task has no outcome yet. If
 *     false, that occurrence is skipped, unless the schedule is catching up on missed occurrences
 */
public record Schedule(String times, int missed, boolean overlaps) {
  /** The upper bound of {@link #missed}. */
  public static final int MAX_MISSED = 100;

  /** Validates the arguments. */
  public Schedule {
    if (missed < 0 || missed > MAX_MISSED) {
      throw new IllegalArgumentException(
          "the number of missed runs to catch up on must be between 0 and "
              + MAX_MISSED
              + ", was "
              + missed);
    }
  }

  /**
   * Returns a cron schedule, in the syntax of Vixie cron's crontab(5). A fixed time that daylight
   * saving time skips is due at the clock change, and a fixed time that occurs twice is due only
   * the first time. If the minute or hour field starts with {@code *}, the schedule follows the
   * local clock instead.
   *
   * @param line the minute, hour, day of month, month and day of week, or a nickname such as
   *     {@code @daily}
   * @param zone a name from the tz database, such as {@code Europe/Berlin} or {@code UTC}
   */
  public static Schedule cron(String line, String zone) {
    return new Schedule(line + " " + zone, 1, false);
  }

  /** Returns a schedule with a fixed interval of at least one second. */
  public static Schedule every(Duration period) {
    return every(DurationText.of(period));
  }

  /** Like {@link #every(Duration)}, for text from a configuration file, such as {@code 15m}. */
  public static Schedule every(String period) {
    return new Schedule("every " + period, 1, false);
  }

  /**
   * Returns a schedule with a single occurrence in the future. Unlike a task with {@link
   * TaskOptions#at}, it has a name by which it can be rescheduled, paused and listed. It exists
   * until it is removed.
   */
  public static Schedule once(Instant time) {
    return new Schedule("once " + time, 1, false);
  }

  /** Returns a copy that catches up on at most the given number of missed occurrences. */
  public Schedule missed(int max) {
    return new Schedule(times, max, overlaps);
  }

  /** Returns a copy that enqueues a task even if the previous task has no outcome yet. */
  public Schedule overlapping() {
    return new Schedule(times, missed, true);
  }
}
