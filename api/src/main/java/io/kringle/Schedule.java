package io.kringle;

import java.time.Instant;

/**
 * When a task is added to a queue again and again.
 *
 * @param times {@code every 15m}, {@code once 2030-01-01T00:00:00Z}, or a line of cron and a time
 *     zone, as {@code 0 3 * * * Europe/Berlin}
 * @param missed how many of the times that have passed while no node could add a task are made up
 *     for: the first so many that have not expired, one after the other unless tasks overlap. A
 *     time counts as missed after a minute. 0 to {@link #MAX_MISSED}
 * @param overlaps whether a task is added although the one before it has no outcome yet; otherwise
 *     that time is left out, unless the schedule is making up for missed times
 */
public record Schedule(String times, int missed, boolean overlaps) {
  /** The most {@link #missed}. */
  public static final int MAX_MISSED = 100;

  /** Checks the range. */
  public Schedule {
    if (missed < 0 || missed > MAX_MISSED) {
      throw new IllegalArgumentException("missed is 0 to " + MAX_MISSED + ", was " + missed);
    }
  }

  /**
   * At times of day, in the dialect of Vixie cron's crontab(5). A fixed time that the clocks skip
   * in spring is due at the change, and one that they repeat in autumn is due the first time only.
   * With {@code *} at the start of the minute or hour, times follow the local clock instead.
   *
   * @param line minute, hour, day of the month, month and day of the week; or a nickname such as
   *     {@code @daily}
   * @param zone a name of the tz database, such as {@code Europe/Berlin} or {@code UTC}
   */
  public static Schedule cron(String line, String zone) {
    return new Schedule(line + " " + zone, 1, false);
  }

  /** Each time that so much has passed, such as {@code 15m}; at least a second. */
  public static Schedule every(String period) {
    return new Schedule("every " + period, 1, false);
  }

  /**
   * At one time of day, which is still to come. Unlike a task with {@link TaskOptions#at}, it has a
   * name by which it is moved, paused and listed; it stays until it is removed.
   */
  public static Schedule once(Instant time) {
    return new Schedule("once " + time, 1, false);
  }

  /** Makes up for so many missed times. */
  public Schedule missed(int max) {
    return new Schedule(times, max, overlaps);
  }

  /** Adds a task also if the one before it has no outcome yet. */
  public Schedule overlapping() {
    return new Schedule(times, missed, true);
  }
}
