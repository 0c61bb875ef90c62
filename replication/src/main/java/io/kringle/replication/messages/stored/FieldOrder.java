package io.kringle.replication.messages.stored;

import io.kringle.IndexField;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/**
 * Encodes the value of an indexed field as text whose code points sort as the values do. No result
 * has the character 0, which ends a field. This format is persisted.
 */
public final class FieldOrder {
  /** The maximum size of a value as text. */
  public static final int MAX_BYTES = 512;

  private static final int MAX_EXPONENT = Short.MAX_VALUE;
  private static final int NANO_DIGITS = 9;

  private static final DateTimeFormatter TIMES =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .append(DateTimeFormatter.ISO_LOCAL_DATE)
          .optionalStart()
          .appendLiteral('T')
          .append(DateTimeFormatter.ISO_LOCAL_TIME)
          .optionalStart()
          .parseLenient()
          .appendOffset("+HH", "Z")
          .parseStrict()
          .optionalStart()
          .appendLiteral('[')
          .parseCaseSensitive()
          .appendZoneRegionId()
          .appendLiteral(']')
          .toFormatter(Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT);

  private FieldOrder() {}

  /** Encodes a value as JSON writes it without quotes; empty if it is none of this type. */
  public static Optional<String> encode(IndexField.Type type, String text) {
    if (FieldRanges.bytes(text) > MAX_BYTES) {
      return Optional.empty();
    }
    try {
      return switch (type) {
        case TEXT -> text(text);
        case NUMBER -> number(new BigDecimal(text));
        case BOOLEAN -> Optional.of(text).filter(it -> it.equals("false") || it.equals("true"));
        case TIME -> time(text);
      };
    } catch (NumberFormatException | ArithmeticException | DateTimeException malformed) {
      return Optional.empty();
    }
  }

  /** Names the values of a type, to complete "is not". */
  public static String describe(IndexField.Type type) {
    return switch (type) {
      case TEXT -> "text of up to " + MAX_BYTES + " bytes";
      case NUMBER -> "a number";
      case BOOLEAN -> "true or false";
      case TIME -> "a time in ISO 8601";
    };
  }

  private static Optional<String> text(String text) {
    return text.codePoints().anyMatch(each -> Character.getType(each) == Character.SURROGATE)
        ? Optional.empty()
        : Optional.of(text.replace("\1", "\1\2").replace("\0", "\1\1"));
  }

  /** Writes the sign, the exponent and the digits; for a negative number, their complements. */
  private static Optional<String> number(BigDecimal number) {
    if (number.signum() == 0) {
      return Optional.of("O");
    }
    BigDecimal shortest = number.abs().stripTrailingZeros();
    long exponent = (long) shortest.precision() - shortest.scale();
    if (Math.abs(exponent) > MAX_EXPONENT) {
      return Optional.empty();
    }
    char[] digits = shortest.unscaledValue().toString().toCharArray();
    if (number.signum() > 0) {
      return Optional.of("P" + hex(MAX_EXPONENT + exponent) + new String(digits));
    }
    for (int i = 0; i < digits.length; i++) {
      digits[i] = (char) ('0' + '9' - digits[i]);
    }
    // The colon follows the digits, so that -1 sorts after -1.5.
    return Optional.of("N" + hex(MAX_EXPONENT - exponent) + new String(digits) + ':');
  }

  private static String hex(long value) {
    return HexFormat.of().toHexDigits((short) value);
  }

  private static Optional<String> time(String text) {
    TemporalAccessor parsed = TIMES.parse(text);
    ZoneId zone =
        Objects.requireNonNullElse(parsed.query(TemporalQueries.offset()), ZoneOffset.UTC);
    LocalTime time =
        Objects.requireNonNullElse(parsed.query(TemporalQueries.localTime()), LocalTime.MIDNIGHT);
    Instant instant = LocalDate.from(parsed).atTime(time).atZone(zone).toInstant();
    return number(
        BigDecimal.valueOf(instant.getEpochSecond())
            .add(BigDecimal.valueOf(instant.getNano(), NANO_DIGITS)));
  }
}
