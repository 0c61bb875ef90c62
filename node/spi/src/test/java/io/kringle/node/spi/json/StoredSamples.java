package io.kringle.node.spi.json;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.JsonView;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.sql.Time;
import java.sql.Timestamp;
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
import java.util.Currency;
import java.util.Date;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TimeZone;
import java.util.UUID;
import java.util.stream.Stream;

/** Values for which the defaults of Jackson 2 and 3 differ, or might. Compiles with either. */
@SuppressWarnings("JavaUtilDate") // Justification: applications have stored such dates.
final class StoredSamples {
  private static final ZonedDateTime TIME =
      ZonedDateTime.parse("2026-10-25T02:30:00.000123456+01:00[Europe/Berlin]");
  private static final Instant INSTANT = TIME.toInstant();

  private StoredSamples() {}

  static List<Object> all() {
    return List.of(
        new Moments(
            INSTANT,
            TIME,
            TIME.toOffsetDateTime(),
            TIME.toLocalDateTime(),
            TIME.toLocalDate(),
            TIME.toLocalTime(),
            TIME.toOffsetDateTime().toOffsetTime()),
        new Calendars(
            Year.of(2026),
            YearMonth.from(TIME),
            MonthDay.from(TIME),
            Month.OCTOBER,
            DayOfWeek.SUNDAY,
            Duration.ofMillis(-90_500),
            Period.of(1, 2, 3),
            TIME.getZone(),
            TIME.getOffset()),
        new OldDates(
            Date.from(INSTANT),
            Timestamp.from(INSTANT),
            new java.sql.Date(1_792_886_400_000L),
            Time.valueOf("02:30:00"),
            TimeZone.getTimeZone("Asia/Tokyo")),
        new Formatted(
            INSTANT,
            Duration.ofMillis(1_500),
            Date.from(INSTANT),
            TIME.toLocalDate(),
            TIME.toLocalDate(),
            Size.LARGE,
            Rank.HIGH),
        new Keys(
            Map.of(Month.MAY, 1),
            Map.of(Size.SMALL, 1),
            Map.of(INSTANT, 1),
            Map.of(new Date(0), 1),
            Map.of(new UUID(1, 2), 1),
            Map.of(Year.of(2026), 1),
            Map.of(Locale.CANADA_FRENCH, 1)),
        new Scalars(
            new BigDecimal("2.50"),
            BigInteger.TEN.pow(30),
            2e23,
            0.1f,
            Double.NaN,
            'x',
            "a/\u00e9\ud83d\ude00",
            Locale.forLanguageTag("sr-Latn-RS"),
            Currency.getInstance("EUR"),
            URI.create("a:b"),
            StandardCharsets.UTF_8),
        new Containers(
            Optional.of("a"),
            Optional.empty(),
            OptionalInt.of(1),
            EnumSet.of(Size.LARGE),
            List.of(1, 2.5, new BigDecimal("2.50")),
            new Card("1")),
        new OddComponents(1, 2, true, "a", "b"),
        new OddAccessors().set(),
        new Hidden(new PrivateText("a"), new PrivateNumber(7), new Delegating("b")),
        new Unordered().set(),
        new Locales(
            Stream.of(
                    "",
                    "de",
                    "und-DE",
                    "de-DE-1996",
                    "zh-Hans",
                    "ja-JP-u-ca-japanese",
                    "zh-Hant-TW-x-java")
                .map(Locale::forLanguageTag)
                .toList()));
  }

  enum Size {
    SMALL,
    LARGE;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  enum Rank {
    LOW,
    HIGH;

    @JsonValue
    int code() {
      return this == LOW ? 10 : 20;
    }
  }

  sealed interface Payment {}

  record Card(String number) implements Payment {}

  record Moments(
      Instant instant,
      ZonedDateTime zoned,
      OffsetDateTime offset,
      LocalDateTime local,
      LocalDate date,
      LocalTime time,
      OffsetTime offsetTime) {}

  record Calendars(
      Year year,
      YearMonth yearMonth,
      MonthDay monthDay,
      Month month,
      DayOfWeek day,
      Duration duration,
      Period period,
      ZoneId zone,
      ZoneOffset offset) {}

  record OldDates(
      Date date, Timestamp timestamp, java.sql.Date sqlDate, Time time, TimeZone zone) {}

  record Formatted(
      @JsonFormat(shape = JsonFormat.Shape.NUMBER) Instant seconds,
      @JsonFormat(shape = JsonFormat.Shape.NUMBER_INT, pattern = "MILLIS") Duration millis,
      @JsonFormat(shape = JsonFormat.Shape.NUMBER) Date date,
      @JsonFormat(pattern = "yyyyMMdd") LocalDate digits,
      @JsonFormat(shape = JsonFormat.Shape.ARRAY) LocalDate array,
      @JsonFormat(shape = JsonFormat.Shape.NUMBER) Size index,
      Rank code) {}

  record Keys(
      Map<Month, Integer> months,
      Map<Size, Integer> sizes,
      Map<Instant, Integer> instants,
      Map<Date, Integer> dates,
      Map<UUID, Integer> ids,
      Map<Year, Integer> years,
      Map<Locale, Integer> locales) {}

  record Scalars(
      BigDecimal decimal,
      BigInteger integer,
      double large,
      float small,
      double nan,
      char letter,
      String text,
      Locale locale,
      Currency currency,
      URI uri,
      Charset charset) {}

  record Containers(
      Optional<String> some,
      Optional<String> none,
      OptionalInt number,
      EnumSet<Size> sizes,
      List<Object> untyped,
      Payment payment) {}

  record OddComponents(
      int xCoord, @JsonProperty("Y") int y, boolean isOpen, String getter, String eMail) {
    public String getURLPath() {
      return "/" + eMail;
    }
  }

  static final class OddAccessors {
    private String url;
    private String eMail;
    private int xCoord;
    private boolean ok;

    OddAccessors set() {
      setURL("u");
      seteMail("e");
      setXCoord(1);
      setOK(true);
      return this;
    }

    public String getURL() {
      return url;
    }

    public void setURL(String url) {
      this.url = url;
    }

    public String geteMail() {
      return eMail;
    }

    public void seteMail(String eMail) {
      this.eMail = eMail;
    }

    public int getXCoord() {
      return xCoord;
    }

    public void setXCoord(int xCoord) {
      this.xCoord = xCoord;
    }

    public boolean isOK() {
      return ok;
    }

    public void setOK(boolean ok) {
      this.ok = ok;
    }
  }

  record Locales(List<Locale> all) {}

  record Hidden(PrivateText text, PrivateNumber number, Delegating delegating) {}

  @SuppressWarnings("UnusedVariable") // Justification: Jackson reads the field.
  static final class PrivateText {
    @JsonValue private final String text;

    private PrivateText(String text) {
      this.text = text;
    }
  }

  @SuppressWarnings("UnusedVariable") // Justification: Jackson reads the field.
  static final class PrivateNumber {
    @JsonValue private final long number;

    private PrivateNumber(long number) {
      this.number = number;
    }
  }

  static final class Delegating {
    private final String value;

    @JsonCreator
    Delegating(String value) {
      this.value = value;
    }

    @JsonValue
    public String getValue() {
      return value;
    }
  }

  static final class Unordered {
    public int zebra;
    public final StringBuilder mutable = new StringBuilder();

    @JsonView(Card.class)
    public int apple;

    Unordered set() {
      zebra = 1;
      apple = 2;
      mutable.append("final");
      return this;
    }
  }
}
