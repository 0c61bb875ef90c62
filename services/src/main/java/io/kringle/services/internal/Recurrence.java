package io.kringle.services.internal;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import io.kringle.DurationText;
import io.kringle.ring.Failure;
import io.kringle.ring.Result;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.zone.ZoneOffsetTransition;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The times of a schedule, in milliseconds of the clock that they go by. */
public sealed interface Recurrence {
  /** The first time after this one, which is one itself if there was one; 0: there is none. */
  long next(long after);

  /** Whether they are times of day, rather than times of the arc's clock. */
  boolean isByDate();

  /**
   * Reads what is written as in {@link io.kringle.Schedule#times}.
   *
   * @return {@code INVALID}, and what is wrong with it
   */
  static Result<Recurrence> parse(String text) {
    String trimmed = text.strip();
    if (trimmed.startsWith(Every.WORD)) {
      return every(trimmed.substring(Every.WORD.length()));
    }
    if (trimmed.startsWith(Once.WORD)) {
      return once(trimmed.substring(Once.WORD.length()));
    }
    int last = trimmed.lastIndexOf(' ');
    return last < 0
        ? invalid("'" + text + "' is neither 'every 15m' nor a line of cron with a time zone")
        : cron(trimmed.substring(0, last), trimmed.substring(last + 1));
  }

  private static Result<Recurrence> every(String period) {
    return DurationText.parse(period)
        .filter(time -> time.compareTo(Every.SHORTEST) >= 0 && time.compareTo(Every.LONGEST) <= 0)
        .<Result<Recurrence>>map(time -> Result.ok(new Every(time.toMillis())))
        .orElseGet(
            () ->
                invalid(
                    "every is followed by a time from 1s to 3650d, such as 90s or 2h, not '"
                        + period
                        + "'"));
  }

  private static Result<Recurrence> once(String time) {
    try {
      Instant at = Instant.parse(time);
      return at.isAfter(Once.LATEST)
          ? invalid("'" + time + "' is after " + Once.LATEST)
          : Result.ok(new Once(at.plus(Once.ROUNDING_UP).toEpochMilli()));
    } catch (DateTimeException | ArithmeticException wrong) {
      return invalid("once is followed by a time such as 2030-01-01T00:00:00Z, not '" + time + "'");
    }
  }

  private static Result<Recurrence> cron(String line, String zone) {
    ZoneId known;
    try {
      known = ZoneId.of(zone);
    } catch (DateTimeException unknown) {
      return invalid(
          "there is no time zone '" + zone + "'; one is written as Europe/Berlin or UTC");
    }
    try {
      return Result.ok(
          new Cron(ExecutionTime.forCron(Cron.PARSER.parse(line)), known, Cron.isAtEachHour(line)));
    } catch (IllegalArgumentException wrong) {
      return invalid(
          "'"
              + line
              + "' is no line of cron, which has minute, hour, day of the month, month and"
              + " day of the week: "
              + wrong.getMessage());
    }
  }

  private static Result<Recurrence> invalid(String why) {
    return Result.failed(Failure.Kind.INVALID, why);
  }

  /**
   * Each time that so much has passed.
   *
   * @param period in milliseconds
   */
  record Every(long period) implements Recurrence {
    private static final String WORD = "every ";
    private static final Duration SHORTEST = Duration.ofSeconds(1);
    private static final Duration LONGEST = Duration.ofDays(3_650);

    @Override
    public long next(long after) {
      return after + period;
    }

    @Override
    public boolean isByDate() {
      return false;
    }
  }

  /**
   * One time of day.
   *
   * @param time in milliseconds since 1970
   */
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

  /**
   * Times of day in a zone. Of a time that the clocks skip in spring the next moment is taken,
   * where cron-utils would leave it out; one that comes twice in autumn counts once. At each hour
   * they go by the time that passes.
   */
  record Cron(ExecutionTime times, ZoneId zone, boolean isAtEachHour) implements Recurrence {
    private static final CronParser PARSER =
        new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX));

    /** Zones have two changes a year at the most; what comes later is looked for next time. */
    private static final int MOST_CHANGES = 16;

    private static boolean isAtEachHour(String line) {
      return line.strip().matches("\\S+\\s+\\*\\s.*");
    }

    @Override
    public long next(long after) {
      Instant from = Instant.ofEpochMilli(after);
      Optional<Instant> regular =
          times.nextExecution(from.atZone(zone)).map(ZonedDateTime::toInstant);
      return skipped(from, regular).or(() -> regular).map(Instant::toEpochMilli).orElse(0L);
    }

    /** The end of the first skipped hour that has one of the times, if that is before the next. */
    private Optional<Instant> skipped(Instant from, Optional<Instant> regular) {
      @Nullable ZoneOffsetTransition change = zone.getRules().nextTransition(from);
      for (int i = 0; i < MOST_CHANGES && !isAtEachHour && change != null; i++) {
        Instant at = change.getInstant();
        if (regular.filter(next -> !next.isAfter(at)).isPresent()) {
          return Optional.empty();
        }
        if (change.isGap() && hasTimeWithin(change)) {
          return Optional.of(at);
        }
        change = zone.getRules().nextTransition(at);
      }
      return Optional.empty();
    }

    private boolean hasTimeWithin(ZoneOffsetTransition gap) {
      ZonedDateTime before = gap.getDateTimeBefore().minusSeconds(1).atZone(ZoneOffset.UTC);
      return times
          .nextExecution(before)
          .filter(next -> next.toLocalDateTime().isBefore(gap.getDateTimeAfter()))
          .isPresent();
    }

    @Override
    public boolean isByDate() {
      return true;
    }
  }
}
