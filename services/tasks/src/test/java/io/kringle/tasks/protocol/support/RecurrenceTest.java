package io.kringle.tasks.protocol.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Failure;
import io.kringle.common.Result;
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

  private static Recurrence fail(String reason) {
    throw new AssertionError(reason);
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
  void timeSkippedByDaylightSavingFiresRightAfterGap() {
    assertThat(next("30 2 * * * Europe/Berlin", "2026-03-28T00:00:00Z", 3))
        .containsExactly(
            "2026-03-28T02:30+01:00", "2026-03-29T03:00+02:00", "2026-03-30T02:30+02:00");
    assertThat(next("30 2 29 3 * Europe/Berlin", "2025-04-01T00:00:00Z", 1))
        .containsExactly("2026-03-29T03:00+02:00");
  }

  @Test
  void timeRepeatedByDaylightSavingFiresOnce() {
    assertThat(next("30 2 * * * Europe/Berlin", "2026-10-24T12:00:00Z", 2))
        .containsExactly("2026-10-25T02:30+02:00", "2026-10-26T02:30+01:00");
  }

  @Test
  void hourlyCronFollowsElapsedTimeAcrossDaylightSaving() {
    assertThat(next("30 * * * * Europe/Berlin", "2026-10-24T23:40:00Z", 3))
        .containsExactly(
            "2026-10-25T02:30+02:00", "2026-10-25T02:30+01:00", "2026-10-25T03:30+01:00");
    assertThat(next("30 * * * * Europe/Berlin", "2026-03-29T00:00:00Z", 2))
        .containsExactly("2026-03-29T01:30+01:00", "2026-03-29T03:30+02:00");
  }

  @Test
  void impossibleCronHasNoNextOccurrence() {
    assertThat(of("0 0 30 2 * UTC").next(0)).isZero();
    long now = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();
    assertThat(of("* 2 25-31 3 */7 Europe/Berlin").next(now)).as("always skipped").isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0,59 2 * * * Europe/Berlin | 2027-10-31T02:00+02:00 2027-10-31T02:59+02:00"
            + " 2027-11-01T02:00+01:00",
        "0 9 * * sun-thu UTC | 2027-10-31T09:00Z 2027-11-01T09:00Z",
        "0 9 * * Fri-SUN UTC | 2027-10-31T09:00Z 2027-11-05T09:00Z",
        "15 5-23/24 * * * UTC | 2027-10-31T05:15Z 2027-11-01T05:15Z",
        "0 9 */2 * 1 UTC | 2027-11-01T09:00Z 2027-11-15T09:00Z 2027-11-29T09:00Z",
        "0 9 1-31/2 * 1 UTC | 2027-10-31T09:00Z 2027-11-01T09:00Z 2027-11-03T09:00Z",
        "0 0 29 feb */7 UTC | 2032-02-29T00:00Z 2060-02-29T00:00Z 2088-02-29T00:00Z"
            + " 2128-02-29T00:00Z",
        "@hourly UTC | 2027-10-30T13:00Z 2027-10-30T14:00Z",
        "@daily UTC | 2027-10-31T00:00Z 2027-11-01T00:00Z",
        "@midnight UTC | 2027-10-31T00:00Z 2027-11-01T00:00Z",
        "@weekly UTC | 2027-10-31T00:00Z 2027-11-07T00:00Z",
        "@monthly UTC | 2027-11-01T00:00Z 2027-12-01T00:00Z",
        "@yearly UTC | 2028-01-01T00:00Z 2029-01-01T00:00Z",
        "@annually UTC | 2028-01-01T00:00Z 2029-01-01T00:00Z",
      })
  void followsCrontabSyntax(String text, String times) {
    List<String> expected = List.of(times.split(" ", -1));
    assertThat(next(text, "2027-10-30T12:00:00Z", expected.size())).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0 0 3 * * * UTC | expected 5 fields",
        "0 3 * * * Europe/Atlantis | unknown time zone 'Europe/Atlantis'",
        "0 3 * * * | unknown time zone '*'",
        "61 3 * * * UTC | the minute '61' must be 0 to 59",
        "0 0 0 * * UTC | the day of the month '0' must be 1 to 31",
        "0 0 * * monday UTC | must be 0 to 7, or one of sun mon",
        "0 22-2 * * * UTC | must be an ascending range",
        "5/10 * * * * UTC | write 5-59/10",
        "*/0 * * * * UTC | a step of at least 1",
        "*/99999999999 * * * * UTC | must be *, a value or a range",
        "1,,2 * * * * UTC | must be *, a value or a range",
        "0 0 ? * * UTC | must be *, a value or a range",
        "@reboot UTC | the nickname must be @yearly",
        "every 10 | the interval must be between 1s and 3650d",
        "every 1ms | the interval must be between 1s and 3650d",
        "daily | is neither an interval such as 'every 15m' nor a cron expression",
        "every 1ms | between 1s and 3650d, such as 90s",
        "'' | is neither an interval such as 'every 15m' nor a cron expression",
      })
  void rejectsInvalidExpressionWithReason(String text, String reason) {
    assertThat(Recurrence.parse(text))
        .isInstanceOfSatisfying(
            Result.Failed.class,
            failed -> {
              Failure failure = ((Result.Failed<?>) failed).failure();
              assertThat(failure.kind()).isEqualTo(Failure.Kind.INVALID);
              assertThat(failure.message()).contains(reason);
            });
  }

  /** No time comes twice, whenever one asks. */
  @Property(tries = 300)
  void occurrencesAreStrictlyIncreasing(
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
