package io.kringle.tasks.protocol.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.TestSize;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import java.util.TreeSet;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** Compares cron schedules with a daemon that wakes every minute, in all time zones of the JDK. */
final class CronModelTest {
  private static final Instant EARLIEST = Instant.parse("2005-01-01T00:00:00Z");
  private static final Duration SPAN = Duration.ofDays(35 * 365);
  private static final Duration WINDOW = Duration.ofHours(26);
  private static final List<String> MONTHS =
      List.of("jan Feb MAR apr may jun jul aug sep oct nov dec".split(" ", -1));
  private static final List<String> WEEKDAYS =
      List.of("sun Mon TUE wed thu fri sat".split(" ", -1));

  /** A field as text, and the values that it was generated from. */
  private record Field(String text, BitSet values) {
    boolean isStar() {
      return text.startsWith("*");
    }
  }

  private record Line(Field minute, Field hour, Field day, Field month, Field weekday) {
    boolean matches(LocalDateTime time) {
      int number = time.getDayOfWeek().getValue();
      boolean byWeek = weekday.values.get(number) || weekday.values.get(number % 7);
      boolean byMonth = day.values.get(time.getDayOfMonth());
      return minute.values.get(time.getMinute())
          && hour.values.get(time.getHour())
          && month.values.get(time.getMonthValue())
          && (day.isStar() || weekday.isStar() ? byMonth && byWeek : byMonth || byWeek);
    }

    String text() {
      return String.join(" ", minute.text, hour.text, day.text, month.text, weekday.text);
    }
  }

  /** Each try visits zones around one of their changes of offset, if they have any. */
  @Property(tries = 3)
  @Tag("integration")
  void schedulesAgreeWithTheModel(@ForAll long seed) {
    Random random = new Random(seed);
    List<String> names = new ArrayList<>(new TreeSet<>(ZoneId.getAvailableZoneIds()));
    Collections.shuffle(names, random);
    for (String name : TestSize.sample(4, names)) {
      ZoneId zone = ZoneId.of(name);
      Instant any = EARLIEST.plus(Duration.ofMinutes(random.nextLong(SPAN.toMinutes())));
      ZoneOffsetTransition change = zone.getRules().nextTransition(any);
      compare(random, zone, change == null ? any : change.getInstant());
    }
  }

  /** Samoa skipped a day, Casey changes by three hours, Troll by two, and Lord Howe by a half. */
  @Property(tries = 25)
  @Tag("integration")
  void unusualChangesAgreeWithTheModel(@ForAll long seed) {
    Random random = new Random(seed);
    Instant before = Instant.parse("2011-10-01T00:00:00Z");
    for (String name :
        List.of("Pacific/Apia", "Antarctica/Casey", "Antarctica/Troll", "Australia/Lord_Howe")) {
      ZoneId zone = ZoneId.of(name);
      Instant first = zone.getRules().nextTransition(before).getInstant();
      compare(random, zone, first);
      compare(random, zone, zone.getRules().nextTransition(first).getInstant());
    }
  }

  private static void compare(Random random, ZoneId zone, Instant middle) {
    Instant from = middle.minus(WINDOW).truncatedTo(ChronoUnit.MINUTES);
    Instant to = middle.plus(WINDOW);
    Line line = line(random, LocalDateTime.ofInstant(middle.minusSeconds(1), zone));
    String text = line.text() + " " + zone;
    Recurrence schedule =
        Recurrence.parse(text)
            .fold(
                times -> times,
                failure -> {
                  throw new AssertionError(failure.message());
                });

    long previous = from.toEpochMilli();
    for (Instant due : model(line, zone, from, to)) {
      long expected = due.toEpochMilli();
      for (long after : new long[] {previous, random.nextLong(previous, expected), expected - 1}) {
        if (schedule.next(after) != expected) {
          assertThat(Instant.ofEpochMilli(schedule.next(after)))
              .as("%s after %s", text, Instant.ofEpochMilli(after))
              .isEqualTo(due);
        }
      }
      previous = expected;
    }
    long beyond = schedule.next(previous);
    assertThat(beyond == 0 || beyond >= to.toEpochMilli())
        .as("%s is not due at %s", text, Instant.ofEpochMilli(beyond))
        .isTrue();
  }

  /** The daemon of cron(8): it remembers the latest local time for which it ran fixed-time jobs. */
  private static List<Instant> model(Line line, ZoneId zone, Instant from, Instant to) {
    List<Instant> runs = new ArrayList<>();
    LocalDateTime handled = LocalDateTime.ofInstant(from, zone);
    for (Instant now = from.plusSeconds(60); now.isBefore(to); now = now.plusSeconds(60)) {
      LocalDateTime local = LocalDateTime.ofInstant(now, zone);
      long jump = ChronoUnit.MINUTES.between(handled, local) - 1;
      if (line.minute.isStar() || line.hour.isStar() || Math.abs(jump) >= 180) {
        handled = local.minusMinutes(1);
      }
      boolean isDue = false;
      while (handled.isBefore(local)) {
        handled = handled.plusMinutes(1);
        isDue |= line.matches(handled);
      }
      if (isDue) {
        runs.add(now);
      }
    }
    return runs;
  }

  /** Values are drawn near the change, where the two would differ. */
  private static Line line(Random random, LocalDateTime near) {
    return new Line(
        field(random, 0, 59, random.nextInt(60), List.of()),
        field(random, 0, 23, (near.getHour() + random.nextInt(3)) % 24, List.of()),
        field(random, 1, 31, near.getDayOfMonth(), List.of()),
        field(random, 1, 12, near.getMonthValue(), MONTHS),
        field(random, 0, 7, near.getDayOfWeek().getValue() % 7, WEEKDAYS));
  }

  private static Field field(Random random, int min, int max, int near, List<String> names) {
    StringJoiner text = new StringJoiner(",");
    BitSet values = new BitSet();
    do {
      int form = random.nextInt(4);
      int from = form == 0 ? min : form == 1 ? near : random.nextInt(min, near + 1);
      int to = form == 0 ? max : form == 1 ? near : random.nextInt(from, max + 1);
      int step = form == 1 || random.nextBoolean() ? 1 : random.nextInt(1, max + 3);
      String range =
          form == 0
              ? "*"
              : value(random, from, min, names)
                  + (form == 1 ? "" : "-" + value(random, to, min, names));
      text.add(step == 1 ? range : range + "/" + step);
      for (int value = from; value <= to; value += step) {
        values.set(value);
      }
    } while (random.nextInt(3) == 0);
    return new Field(text.toString(), values);
  }

  private static String value(Random random, int value, int min, List<String> names) {
    return value - min < names.size() && random.nextBoolean()
        ? names.get(value - min)
        : String.valueOf(value);
  }
}
