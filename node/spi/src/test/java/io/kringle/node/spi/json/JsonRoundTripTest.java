package io.kringle.node.spi.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A value reads back equal after a write, and after a rewrite that keeps an unknown field. */
final class JsonRoundTripTest {
  record Times(
      Instant instant,
      ZonedDateTime zoned,
      OffsetDateTime offset,
      OffsetTime offsetTime,
      LocalDateTime local,
      LocalDate date,
      LocalTime time,
      Year year,
      YearMonth yearMonth,
      MonthDay monthDay,
      Month month,
      DayOfWeek day,
      ZoneId zone,
      ZoneOffset zoneOffset,
      Duration duration,
      Period period,
      Map<ZonedDateTime, Instant> byZoned,
      Map<OffsetDateTime, Instant> byOffset,
      Map<Instant, LocalDate> byInstant,
      Map<LocalDate, Year> byDate) {
    static Times of(ZonedDateTime at) {
      Instant instant = at.toInstant();
      return new Times(
          instant,
          at,
          at.toOffsetDateTime(),
          at.toOffsetDateTime().toOffsetTime(),
          at.toLocalDateTime(),
          at.toLocalDate(),
          at.toLocalTime(),
          Year.from(at),
          YearMonth.from(at),
          MonthDay.from(at),
          at.getMonth(),
          at.getDayOfWeek(),
          at.getZone(),
          at.getOffset(),
          Duration.between(Instant.EPOCH, instant),
          Period.between(LocalDate.EPOCH, at.toLocalDate()),
          Map.of(at, instant),
          Map.of(at.toOffsetDateTime(), instant),
          Map.of(instant, at.toLocalDate()),
          Map.of(at.toLocalDate(), Year.from(at)));
    }
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(Price.class))
  interface Item {}

  record Price(BigDecimal amount) implements Item {}

  record Numbers(
      BigDecimal decimal, BigInteger integer, long whole, double binary, float single, Item item) {}

  record Optionals(Optional<Instant> at, OptionalLong count, OptionalDouble share) {}

  record Untyped(Map<String, Object> fields) {}

  record Empty() {}

  private static <T> void assertRoundTrips(Class<T> type, T previous, T value) {
    PayloadType<T> codec = PayloadTypes.DEFAULT.of(type);
    assertThat(codec.read(codec.write(value))).isEqualTo(value);

    byte[] stored = Json.bytes("{'extra':-0.0," + Json.text(codec.write(previous)).substring(1));
    byte[] written = codec.rewrite(stored, value);
    assertThat(codec.read(written)).isEqualTo(value);
    assertThat(Json.text(written)).contains("'extra':-0.0");
  }

  @Provide
  Arbitrary<ZonedDateTime> zonedTimes() {
    Arbitrary<ZoneId> zones =
        Arbitraries.oneOf(
            Arbitraries.of(ZoneId.getAvailableZoneIds()).map(ZoneId::of),
            Arbitraries.integers().between(-64_800, 64_800).map(ZoneOffset::ofTotalSeconds));
    return Combinators.combine(
            Arbitraries.longs().between(-400_000_000_000L, 400_000_000_000L),
            Arbitraries.integers().between(0, 999_999_999),
            zones)
        .as((seconds, nanos, zone) -> Instant.ofEpochSecond(seconds, nanos).atZone(zone));
  }

  @Property(tries = 200)
  void timesKeepTheirPrecisionOffsetAndZone(@ForAll("zonedTimes") ZonedDateTime at) {
    assertRoundTrips(Times.class, Times.of(Instant.EPOCH.atZone(ZoneOffset.UTC)), Times.of(at));
  }

  @Test
  void theRepeatedHourOfAutumnKeepsItsOffset() {
    ZonedDateTime summer = ZonedDateTime.parse("2026-10-25T02:30+02:00[Europe/Berlin]");
    assertRoundTrips(Times.class, Times.of(summer), Times.of(summer.withLaterOffsetAtOverlap()));
  }

  static Stream<Object> extremes() {
    return Stream.of(
        Instant.MIN,
        Instant.MAX,
        LocalDate.MIN,
        LocalDate.MAX,
        LocalDateTime.MAX,
        OffsetDateTime.MIN,
        OffsetDateTime.MAX,
        Duration.ofSeconds(Long.MIN_VALUE),
        Duration.ofNanos(-1),
        new BigDecimal("1E+400"),
        BigInteger.TEN.pow(5_000),
        Double.NaN,
        Float.NEGATIVE_INFINITY,
        new Empty());
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("extremes")
  void anExtremeValueReadsBackEqual(Object value) {
    byte[] written = PayloadTypes.DEFAULT.of(Object.class).write(value);
    assertThat((Object) PayloadTypes.DEFAULT.of(value.getClass()).read(written)).isEqualTo(value);
  }

  @Property(tries = 200)
  void numbersKeepTheirDigitsAndScale(
      @ForAll BigInteger digits, @ForAll byte scale, @ForAll long bits) {
    BigDecimal decimal = new BigDecimal(digits, scale);
    BigDecimal longer = decimal.setScale(scale + 1);
    double binary = Double.longBitsToDouble(bits);
    assertRoundTrips(
        Numbers.class,
        new Numbers(longer, BigInteger.ONE, 0, 0, 0, new Price(longer)),
        new Numbers(decimal, digits.pow(3), bits, binary, (float) binary, new Price(decimal)));
  }

  @Test
  void optionalsReadBackAndAMissingFieldIsEmpty() {
    Optionals empty = new Optionals(Optional.empty(), OptionalLong.empty(), OptionalDouble.empty());
    Optionals full =
        new Optionals(Optional.of(Instant.EPOCH), OptionalLong.of(1), OptionalDouble.of(0.1));
    assertRoundTrips(Optionals.class, empty, full);
    assertRoundTrips(Optionals.class, full, empty);
    assertThat(PayloadTypes.DEFAULT.of(Optionals.class).read(Json.bytes("{}"))).isEqualTo(empty);
  }

  @Test
  void untypedNumbersLoseNoDigit() {
    Map<String, Object> fields =
        Map.of(
            "price",
            new BigDecimal("100.00"),
            "precise",
            List.of(new BigDecimal("0.12345678901234567890123")),
            "double",
            0.1,
            "int",
            7,
            "huge",
            BigInteger.TEN.pow(30));
    assertRoundTrips(Untyped.class, new Untyped(Map.of()), new Untyped(fields));
  }

  @Test
  void aValueThatCouldNotBeReadIsNotWritten() {
    PayloadType<Object> codec = PayloadTypes.DEFAULT.of(Object.class);
    assertThatNullPointerException().isThrownBy(() -> codec.write(null));
    assertThatIllegalArgumentException().isThrownBy(() -> codec.write(Optional.empty()));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> codec.write(List.of(BigInteger.TEN.pow(DefaultMapper.MAX_TOKEN_LENGTH))));
  }
}
