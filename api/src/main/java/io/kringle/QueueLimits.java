package io.kringle;

import java.time.Duration;
import java.util.Optional;

/**
 * How many tasks of a queue may run, and begin, in the whole ring: for what stands behind them and
 * bears no more, such as a service that is called a hundred times a second at the most.
 *
 * @param running so many at a time, 1 to {@link #MAX_LIMIT}; empty: as many as nodes have room for
 * @param rate so many in a time; empty: any number
 */
public record QueueLimits(Optional<Integer> running, Optional<Rate> rate) {
  /** The highest limit. */
  public static final int MAX_LIMIT = 100_000;

  /** No limits. */
  public static final QueueLimits NONE = new QueueLimits(Optional.empty(), Optional.empty());

  /** Checks the range. */
  public QueueLimits {
    running.ifPresent(count -> check("running", count));
  }

  private static void check(String name, int count) {
    if (count < 1 || count > MAX_LIMIT) {
      throw new IllegalArgumentException(name + " is 1 to " + MAX_LIMIT + ", was " + count);
    }
  }

  /**
   * Never more than {@code count} tasks begin within {@code per}. It counts when the ring lets a
   * task begin, which is some milliseconds before its handler does.
   *
   * @param count 1 to {@link #MAX_LIMIT}
   * @param period {@link #MIN_PERIOD} to {@link #MAX_PERIOD}
   */
  public record Rate(int count, Duration period) {
    /** The shortest time that is looked at. */
    public static final Duration MIN_PERIOD = Duration.ofMillis(100);

    /** The longest. */
    public static final Duration MAX_PERIOD = Duration.ofDays(1);

    /** Checks the ranges. */
    public Rate {
      if (count < 1
          || count > MAX_LIMIT
          || period.compareTo(MIN_PERIOD) < 0
          || period.compareTo(MAX_PERIOD) > 0) {
        throw new IllegalArgumentException(
            "a rate is 1 to %d in %s to %s, was %d/%s"
                .formatted(
                    MAX_LIMIT,
                    DurationText.of(MIN_PERIOD),
                    DurationText.of(MAX_PERIOD),
                    count,
                    DurationText.of(period)));
      }
    }

    /** Reads a rate such as {@code 100/1s}. */
    public static Rate parse(String text) {
      int slash = text.indexOf('/');
      Optional<Duration> period = DurationText.parse(text.substring(slash + 1));
      if (slash < 1 || slash > 6 || period.isEmpty() || !isNumber(text.substring(0, slash))) {
        throw new IllegalArgumentException("a rate is such as 100/1s, not '" + text + "'");
      }
      return new Rate(Integer.parseInt(text.substring(0, slash)), period.get());
    }

    /** As {@link #parse} reads it. */
    @Override
    public String toString() {
      return count + "/" + DurationText.of(period);
    }

    private static boolean isNumber(String text) {
      return text.chars().allMatch(each -> each >= '0' && each <= '9');
    }
  }

  /** The same, with so many tasks running at a time. */
  public QueueLimits withMaxRunning(int count) {
    return new QueueLimits(Optional.of(count), rate);
  }

  /** The same, with so many tasks beginning within a time. */
  public QueueLimits withRate(int count, Duration per) {
    return new QueueLimits(running, Optional.of(new Rate(count, per)));
  }
}
