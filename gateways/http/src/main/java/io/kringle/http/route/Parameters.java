package io.kringle.http.route;

import static io.kringle.http.route.ProblemException.badRequest;

import io.kringle.DurationText;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The query parameters of a request. A malformed value is rejected with 400, and so is an unknown
 * name: with a misspelt {@code ttl}, a record would never expire.
 */
public final class Parameters {
  private static final Pattern DIGITS = Pattern.compile("[0-9]{1,19}");

  private final Map<String, String> values = new LinkedHashMap<>();

  private Parameters() {}

  public static Parameters parse(String uri) {
    Parameters parameters = new Parameters();
    int start = uri.indexOf('?');
    if (start < 0) {
      return parameters;
    }
    for (String pair : uri.substring(start + 1).split("&", -1)) {
      int equals = pair.indexOf('=');
      String name = PercentEncoding.decodeQuery(equals < 0 ? pair : pair.substring(0, equals));
      String value = equals < 0 ? "" : PercentEncoding.decodeQuery(pair.substring(equals + 1));
      if (!pair.isEmpty() && parameters.values.put(name, value) != null) {
        throw badRequest("the parameter '" + name + "' occurs twice");
      }
    }
    return parameters;
  }

  static Parameters of(Map<String, String> values) {
    Parameters parameters = new Parameters();
    parameters.values.putAll(values);
    return parameters;
  }

  Parameters without(String name) {
    Parameters others = new Parameters();
    others.values.putAll(values);
    others.values.remove(name);
    return others;
  }

  public void requireOnly(List<String> known) {
    for (String name : values.keySet()) {
      if (!known.contains(name)) {
        String others = known.isEmpty() ? "none" : String.join(", ", known);
        throw badRequest("unknown parameter '" + name + "'; known: " + others);
      }
    }
  }

  public Optional<String> text(String name) {
    return Optional.ofNullable(values.get(name));
  }

  public boolean flag(String name) {
    return choice(name, "true, false, or empty", Map.of("", true, "true", true, "false", false))
        .orElse(false);
  }

  /** Returns the value that a parameter selects; {@code expected} describes the choices. */
  public <T> Optional<T> choice(String name, String expected, Map<String, T> choices) {
    return convert(name, expected, text -> Optional.ofNullable(choices.get(text)));
  }

  public Optional<Duration> duration(String name) {
    return convert(name, "a duration, " + DurationText.EXAMPLES, DurationText::parse);
  }

  public Optional<Duration> duration(String name, Duration min, Duration max) {
    Optional<Duration> duration = duration(name);
    if (duration
        .filter(given -> given.compareTo(min) < 0 || given.compareTo(max) > 0)
        .isPresent()) {
      throw invalid(name, "between " + DurationText.of(min) + " and " + DurationText.of(max));
    }
    return duration;
  }

  public Optional<Instant> instant(String name) {
    try {
      // Decoding has turned the plus sign of an offset into a space.
      return text(name).map(text -> OffsetDateTime.parse(text.replace(' ', '+')).toInstant());
    } catch (DateTimeParseException e) {
      throw invalid(name, "an ISO-8601 timestamp, such as 2026-12-24T18:00:00+01:00");
    }
  }

  /** Returns a non-negative {@code long}. */
  public Optional<Long> number(String name) {
    return text(name).map(text -> number(name, text, 0));
  }

  /** Parses a non-negative {@code long}; {@code name} identifies its source in the error. */
  public static long number(String name, String text, long min) {
    String rule = " must be an integer of at least " + min + " that fits 64 bits";
    return parseNumber(text)
        .filter(number -> number >= min)
        .orElseThrow(() -> badRequest(name + rule + ", was '" + text + "'"));
  }

  /** Parses the digits of a non-negative {@code long}; empty for any other text. */
  public static Optional<Long> parseNumber(String text) {
    // Nineteen digits fit an unsigned long, whose upper half reads as negative.
    return DIGITS.matcher(text).matches()
        ? Optional.of(Long.parseUnsignedLong(text)).filter(number -> number >= 0)
        : Optional.empty();
  }

  /** Returns a non-negative decimal number. */
  public Optional<Double> decimal(String name) {
    return convert(
        name,
        "a number such as 1.5",
        text ->
            Optional.of(text)
                .filter(given -> given.matches("[0-9]{1,18}(\\.[0-9]{1,18})?"))
                .map(Double::valueOf));
  }

  /** Returns a non-negative {@code int}. A larger number saturates, and so stays out of range. */
  public Optional<Integer> count(String name) {
    return number(name).map(number -> (int) Math.min(Integer.MAX_VALUE, number));
  }

  public Optional<Integer> count(String name, int max) {
    Optional<Integer> count = count(name);
    if (count.filter(given -> given < 1 || given > max).isPresent()) {
      throw invalid(name, "between 1 and " + max);
    }
    return count;
  }

  private <T> Optional<T> convert(
      String name, String expected, Function<String, Optional<T>> parser) {
    return text(name).map(text -> parser.apply(text).orElseThrow(() -> invalid(name, expected)));
  }

  private ProblemException invalid(String name, String expected) {
    return badRequest(name + " must be " + expected + ", was '" + values.get(name) + "'");
  }
}
