package io.kringle.tasks.protocol.support;

import io.kringle.DurationText;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.tasks.messages.TaskFields;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;

/** Computes when a recurring task is due, in milliseconds of its schedule's clock. */
public sealed interface Recurrence permits Recurrence.Every, Recurrence.Once, CronRecurrence {
  /** Returns the first occurrence after the previous one or the start time; 0 if there is none. */
  long next(long after);

  /** Returns whether the schedule follows the wall clock rather than the arc's clock. */
  boolean isByDate();

  /** Parses the format of {@link io.kringle.Schedule#times}, or fails with {@code INVALID}. */
  static Result<Recurrence> parse(String text) {
    if (text.length() > TaskFields.MAX_TIMES_LENGTH) {
      return invalid(
          "the times of a schedule have more than " + TaskFields.MAX_TIMES_LENGTH + " characters");
    }
    String trimmed = text.strip();
    if (trimmed.startsWith(Every.WORD)) {
      return every(trimmed.substring(Every.WORD.length()));
    }
    if (trimmed.startsWith(Once.WORD)) {
      return once(trimmed.substring(Once.WORD.length()));
    }
    int last = trimmed.lastIndexOf(' ');
    return last < 0
        ? invalid(
            "'"
                + text
                + "' is neither an interval such as 'every 15m' nor a cron expression with a time"
                + " zone")
        : cron(trimmed.substring(0, last), trimmed.substring(last + 1));
  }

  private static Result<Recurrence> every(String period) {
    return DurationText.parse(period)
        .filter(
            time -> time.compareTo(Every.MIN_PERIOD) >= 0 && time.compareTo(Every.MAX_PERIOD) <= 0)
        .<Result<Recurrence>>map(time -> Result.ok(new Every(time.toMillis())))
        .orElseGet(() ->
            invalid(
                "the interval must be between 1s and 3650d, such as 90s or 2h, not '"
                    + period
                    + "'"));
  }

  private static Result<Recurrence> once(String time) {
    try {
      Instant at = Instant.parse(time);
      return at.isAfter(Once.LATEST)
          ? invalid("'" + time + "' is after " + Once.LATEST)
          : Result.ok(new Once(at.plus(Once.ROUNDING_UP).toEpochMilli()));
    } catch (DateTimeException | ArithmeticException invalid) {
      return invalid(
          "the time must be an ISO-8601 timestamp such as 2030-01-01T00:00:00Z, not '"
              + time
              + "'");
    }
  }

  private static Result<Recurrence> cron(String line, String zone) {
    ZoneId known;
    try {
      known = ZoneId.of(zone);
    } catch (DateTimeException unknown) {
      return invalid("unknown time zone '" + zone + "'; use a name such as Europe/Berlin or UTC");
    }
    try {
      return Result.ok(new CronRecurrence(CronExpression.parse(line), known));
    } catch (IllegalArgumentException invalid) {
      return invalid("'" + line + "' is not a valid cron expression: " + invalid.getMessage());
    }
  }

  private static Result<Recurrence> invalid(String reason) {
    return Result.failed(Failure.Kind.INVALID, reason);
  }

  /** A fixed interval, in milliseconds. */
  record Every(long period) implements Recurrence {
    private static final String WORD = "every ";
    private static final Duration MIN_PERIOD = Duration.ofSeconds(1);
    private static final Duration MAX_PERIOD = Duration.ofDays(3_650);

    @Override
    public long next(long after) {
      return after + period;
    }

    @Override
    public boolean isByDate() {
      return false;
    }
  }

  /** A single occurrence, in epoch milliseconds. */
  record Once(long time) implements Recurrence {
    private static final String WORD = "once ";
    private static final Instant LATEST = Instant.parse("9999-12-31T00:00:00Z");
    private static final Duration ROUNDING_UP = Duration.ofMillis(1).minusNanos(1);

    @Override
    public long next(long after) {
      return time > after ? time : 0;
    }

    @Override
    public boolean isByDate() {
      return true;
    }
  }
}
