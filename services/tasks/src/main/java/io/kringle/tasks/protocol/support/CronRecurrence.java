package io.kringle.tasks.protocol.support;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Optional;

/**
 * Computes the occurrences of a cron expression in a time zone. Offset changes follow Vixie's
 * cron(8): a skipped fixed time is due at the change, and a repeated one only the first time. Other
 * expressions follow the local clock, as do all across a change of three hours or more.
 */
record CronRecurrence(CronExpression expression, ZoneId zone) implements Recurrence {
  private static final Duration LARGE_CHANGE = Duration.ofHours(3);

  /** The rarest day, 29 February on a given weekday, comes at least every 40 years. */
  private static final Duration HORIZON = Duration.ofDays(41 * 366);

  /** Searches one span of constant offset after the other, so local time never runs backwards. */
  @Override
  public long next(long after) {
    ZoneRules rules = zone.getRules();
    Instant from = Instant.ofEpochMilli(after).plusMillis(1);
    Instant horizon = from.plus(HORIZON);
    while (from.isBefore(horizon)) {
      ZoneOffsetTransition change = rules.nextTransition(from);
      Instant to = change == null ? horizon : change.getInstant();
      Optional<Instant> found = first(from, to);
      if (found.isPresent()) {
        return found.get().toEpochMilli();
      }
      from = to;
    }
    return 0;
  }

  /** Returns the first time in a span of constant offset, from inclusive, to exclusive. */
  private Optional<Instant> first(Instant from, Instant to) {
    ZoneOffset offset = zone.getRules().getOffset(from);
    LocalDateTime start = LocalDateTime.ofInstant(from, offset);
    ZoneOffsetTransition change = zone.getRules().previousTransition(from.plusNanos(1));
    if (change != null && isCompensated(change)) {
      LocalDateTime reached = change.getDateTimeBefore();
      if (change.getInstant().equals(from)
          && expression.first(reached, change.getDateTimeAfter()).isPresent()) {
        return Optional.of(from);
      }
      start = start.isBefore(reached) ? reached : start;
    }
    return expression
        .first(start, LocalDateTime.ofInstant(to, offset))
        .map(time -> time.toInstant(offset));
  }

  private boolean isCompensated(ZoneOffsetTransition change) {
    return expression.isFixedTime() && change.getDuration().abs().compareTo(LARGE_CHANGE) < 0;
  }

  @Override
  public boolean isByDate() {
    return true;
  }
}
