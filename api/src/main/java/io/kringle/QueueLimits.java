package io.kringle;

import java.time.Duration;
import java.util.Optional;

/**
 * Ring-wide limits on the concurrency and start rate of a queue's tasks. Use them to protect a
 * downstream system, such as a service that allows at most 100 calls per second.
 *
 * @param running the maximum number of running tasks, 1 to {@link #MAX_LIMIT}; if empty, only the
 *     workers' capacity limits the concurrency
 * @param rate the maximum rate at which tasks start; empty for no limit
 */
public record QueueLimits(Optional<Integer> running, Optional<Rate> rate) {
  /** The upper bound of {@link #running} and {@link Rate#count}. */
  public static final int MAX_LIMIT = 100_000;

  /** No limits. */
  public static final QueueLimits NONE = new QueueLimits(Optional.empty(), Optional.empty());

  /** Validates the arguments. */
  public QueueLimits {
    running.ifPresent(count -> check("running", count));
  }

  private static void check(String name, int count) {
    if (count < 1 || count > MAX_LIMIT) {
      throw new IllegalArgumentException(
          name + " must be between 1 and " + MAX_LIMIT + ", was " + count);
    }
  }

  /**
   * A rate limit: at most {@code count} tasks start within any {@code period}. A task counts when
   * the leader dispatches it, a few milliseconds before its handler starts.
   *
   * @param count 1 to {@link #MAX_LIMIT}
   * @param period {@link #MIN_PERIOD} to {@link #MAX_PERIOD}
   */
  public record Rate(int count, Duration period) {
    /** The minimum {@link #period}. */
    public static final Duration MIN_PERIOD = Duration.ofMillis(100);

    /** The maximum {@link #period}. */
    public static final Duration MAX_PERIOD = Duration.ofDays(1);

    /** Validates the arguments. */
    public Rate {
      if (count < 1
          || count > MAX_LIMIT
          || period.compareTo(MIN_PERIOD) < 0
          || period.compareTo(MAX_PERIOD) > 0) {
        throw new IllegalArgumentException(
            "rate must have a count of 1 to %d and a period of %s to %s, was %d/%s"
                .formatted(
                    MAX_LIMIT,
                    DurationText.of(MIN_PERIOD),
                    DurationText.of(MAX_PERIOD),
                    count,
                    DurationText.of(period)));
      }
    }

    /** Parses a rate such as {@code 100/1s}. */
    public static Rate parse(String text) {
      int slash = text.indexOf('/');
      Optional<Duration> period = DurationText.parse(text.substring(slash + 1));
      if (slash < 1 || slash > 6 || period.isEmpty() || !isNumber(text.substring(0, slash))) {
        throw new IllegalArgumentException(
            "rate must be a count and a period such as 100/1s, not '" + text + "'");
      }
      return new Rate(Integer.parseInt(text.substring(0, slash)), period.get());
    }

    /** Returns the rate in the format that {@link #parse} accepts. */
    @Override
    public String toString() {
      return count + "/" + DurationText.of(period);
    }

    private static boolean isNumber(String text) {
      return text.chars().allMatch(each -> each >= '0' && each <= '9');
    }
  }

  /** Returns a copy with the given maximum number of running tasks. */
  public QueueLimits withMaxRunning(int count) {
    return new QueueLimits(Optional.of(count), rate);
  }

  /** Returns a copy that starts at most {@code count} tasks per period. */
  public QueueLimits withRate(int count, Duration per) {
    return new QueueLimits(running, Optional.of(new Rate(count, per)));
  }
}
