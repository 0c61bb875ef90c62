package io.kringle.services.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Failure;
import io.kringle.ring.Result;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The times of schedules. */
final class RecurrenceTest {
  private static Recurrence of(String text) {
    return Recurrence.parse(text).fold(times -> times, failure -> fail(failure.message()));
  }

  private static Recurrence fail(String why) {
    throw new AssertionError(why);
  }

  /** The next times of day, in the zone of the schedule. */
  private static List<String> next(String text, String after, int count) {
    Recurrence times = of(text);
    ZoneId zone = ZoneId.of(text.substring(text.lastIndexOf(' ') + 1));
    List<String> next = new ArrayList<>();
    long time = Instant.parse(after).toEpochMilli();
    for (int i = 0; i < count; i++) {
      time = times.next(time);
      next.add(Instant.ofEpochMilli(time).atZone(zone).toOffsetDateTime().toString());
    }
    return next;
  }

  @Test
  void aSkippedTimeIsFollowedByTheNextMoment() {
    assertThat(next("30 2 * * * Europe/Berlin", "2026-03-28T00:00:00Z", 3))
        .containsExactly(
            "2026-03-28T02:30+01:00", "2026-03-29T03:00+02:00", "2026-03-30T02:30+02:00");
    assertThat(next("30 2 29 3 * Europe/Berlin", "2025-04-01T00:00:00Z", 1))
        .containsExactly("2026-03-29T03:00+02:00");
  }

  @Test
  void aTimeThatComesTwiceCountsOnce() {
    assertThat(next("30 2 * * * Europe/Berlin", "2026-10-24T12:00:00Z", 2))
        .containsExactly("2026-10-25T02:30+02:00", "2026-10-26T02:30+01:00");
  }

  @Test
  void atEachHourTheTimeThatPassesCounts() {
    assertThat(next("30 * * * * Europe/Berlin", "2026-10-24T23:40:00Z", 3))
        .containsExactly(
            "2026-10-25T02:30+02:00", "2026-10-25T02:30+01:00", "2026-10-25T03:30+01:00");
    assertThat(next("30 * * * * Europe/Berlin", "2026-03-29T00:00:00Z", 2))
        .containsExactly("2026-03-29T01:30+01:00", "2026-03-29T03:30+02:00");
  }

  @Test
  void thereMayBeNoTimeAtAll() {
    assertThat(of("0 0 30 2 * UTC").next(0)).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0 0 3 * * * UTC | expected_fields",
        "0 3 * * * Europe/Atlantis | there is no time zone 'Europe/Atlantis'",
        "0 3 * * * | there is no time zone '*'",
        "61 3 * * * UTC | 61 not in range",
        "every 10 | every is followed by a time from 1s to 3650d",
        "every 1ms | every is followed by a time from 1s to 3650d",
        "daily | is neither 'every 15m' nor a line of cron",
        "every 1ms | from 1s to 3650d, such as 90s",
        "'' | is neither 'every 15m' nor a line of cron",
      })
  void whatIsNoTimeIsExplained(String text, String why) {
    assertThat(Recurrence.parse(text))
        .isInstanceOfSatisfying(
            Result.Failed.class,
            failed -> {
              Failure failure = ((Result.Failed<?>) failed).failure();
              assertThat(failure.kind()).isEqualTo(Failure.Kind.INVALID);
              assertThat(failure.message())
                  .contains(why.equals("expected_fields") ? "contains 6 parts" : why);
            });
  }

  /** No time comes twice, whenever one asks. */
  @Property(tries = 300)
  void timesRise(
      @ForAll @IntRange(max = 59) int minute,
      @ForAll @IntRange(max = 23) int hour,
      @ForAll @LongRange(min = 0, max = 4_000_000_000L) long second) {
    for (String zone : List.of("Europe/Berlin", "Australia/Lord_Howe", "America/Sao_Paulo")) {
      Recurrence times = of(String.format(Locale.ROOT, "%d %d * * * %s", minute, hour, zone));
      long first = times.next(second * 1_000);
      long next = times.next(first);
      assertThat(first).isGreaterThan(second * 1_000);
      assertThat(next - first).isBetween(22 * 3_600_000L, 26 * 3_600_000L);
      assertThat(times.next(first - 1)).isEqualTo(first);
    }
  }
}
