package io.kringle.tasks.protocol.support;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;

/**
 * A cron expression in the dialect of Vixie cron's crontab(5). It matches local times, and knows
 * nothing of time zones. Each set has bit {@code n} for value {@code n}.
 *
 * @param weekdays bit 0 and bit 7 are both Sunday
 * @param needsBothDays whether a day must match both day fields, as it must if either begins with
 *     {@code *}; otherwise one of them is enough
 * @param isFixedTime whether neither the minute nor the hour begins with {@code *}
 */
record CronExpression(
    long minutes,
    long hours,
    long days,
    long months,
    long weekdays,
    boolean needsBothDays,
    boolean isFixedTime) {

  /**
   * Parses five fields, or a nickname such as {@code @daily}.
   *
   * @throws IllegalArgumentException with the cause, if the text is not valid
   */
  static CronExpression parse(String text) {
    String line = text.strip();
    String[] fields = (line.startsWith("@") ? expand(line) : line).split("\\s+", -1);
    if (fields.length != CronField.values().length) {
      throw new IllegalArgumentException(
          "expected 5 fields (minute, hour, day of the month, month, day of the week), found "
              + fields.length);
    }
    return new CronExpression(
        CronField.MINUTE.parse(fields[0]),
        CronField.HOUR.parse(fields[1]),
        CronField.DAY_OF_MONTH.parse(fields[2]),
        CronField.MONTH.parse(fields[3]),
        CronField.DAY_OF_WEEK.parse(fields[4]),
        fields[2].startsWith("*") || fields[4].startsWith("*"),
        !fields[0].startsWith("*") && !fields[1].startsWith("*"));
  }

  private static String expand(String nickname) {
    return switch (nickname.toLowerCase(Locale.ROOT)) {
      case "@yearly", "@annually" -> "0 0 1 1 *";
      case "@monthly" -> "0 0 1 * *";
      case "@weekly" -> "0 0 * * 0";
      case "@daily", "@midnight" -> "0 0 * * *";
      case "@hourly" -> "0 * * * *";
      default ->
          throw new IllegalArgumentException(
              "the nickname must be @yearly, @annually, @monthly, @weekly, @daily, @midnight or"
                  + " @hourly");
    };
  }

  /** Returns the first matching minute from {@code from}, inclusive, to {@code to}, exclusive. */
  Optional<LocalDateTime> first(LocalDateTime from, LocalDateTime to) {
    LocalDateTime time = from.minusNanos(1).truncatedTo(ChronoUnit.MINUTES).plusMinutes(1);
    while (time.isBefore(to)) {
      LocalDate date = time.toLocalDate();
      if (!has(months, date.getMonthValue())) {
        time = date.withDayOfMonth(1).plusMonths(1).atStartOfDay();
      } else if (!matchesDay(date)) {
        time = date.plusDays(1).atStartOfDay();
      } else if (!has(hours, time.getHour())) {
        time = time.withMinute(0).plusHours(1);
      } else if (!has(minutes, time.getMinute())) {
        time = time.plusMinutes(1);
      } else {
        return Optional.of(time);
      }
    }
    return Optional.empty();
  }

  private boolean matchesDay(LocalDate date) {
    DayOfWeek weekday = date.getDayOfWeek();
    boolean byMonth = has(days, date.getDayOfMonth());
    boolean byWeek =
        has(weekdays, weekday.getValue()) || (weekday == DayOfWeek.SUNDAY && has(weekdays, 0));
    return needsBothDays ? byMonth && byWeek : byMonth || byWeek;
  }

  private static boolean has(long set, int value) {
    return (set & (1L << value)) != 0;
  }
}
