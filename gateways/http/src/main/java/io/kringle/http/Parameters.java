package io.kringle.http;

import io.kringle.DurationText;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The parameters in the query of a request. Unknown ones are refused and not ignored: with a
 * misspelt {@code ttl}, a record would stay for ever.
 */
final class Parameters {
  private final Map<String, String> values = new LinkedHashMap<>();

  private Parameters() {}

  /**
   * Reads the query of a request target; a refusal, 400, if it is not UTF-8, or has a parameter
   * twice.
   */
  static Parameters ofTarget(String uri) {
    Parameters parameters = new Parameters();
    int mark = uri.indexOf('?');
    if (mark < 0) {
      return parameters;
    }
    for (String pair : uri.substring(mark + 1).split("&", -1)) {
      int equals = pair.indexOf('=');
      String name = PercentEncoding.decodeQuery(equals < 0 ? pair : pair.substring(0, equals));
      String value = equals < 0 ? "" : PercentEncoding.decodeQuery(pair.substring(equals + 1));
      if (!pair.isEmpty() && parameters.values.put(name, value) != null) {
        throw new Problem.Refusal(400, "the query has the parameter '" + name + "' twice");
      }
    }
    return parameters;
  }

  /** Refuses, 400, a query with other parameters than these. */
  void refuseOthers(List<String> known) {
    for (String name : values.keySet()) {
      if (!known.contains(name)) {
        String others = known.isEmpty() ? "none" : String.join(", ", known);
        throw new Problem.Refusal(400, "unknown parameter '" + name + "'; known: " + others);
      }
    }
  }

  /** The value of one. */
  Optional<String> text(String name) {
    return Optional.ofNullable(values.get(name));
  }

  /** Whether a parameter is there, alone or as {@code name=true}. */
  boolean flag(String name) {
    return text(name)
        .map(
            text ->
                switch (text) {
                  case "", "true" -> true;
                  case "false" -> false;
                  default ->
                      throw new Problem.Refusal(
                          400, name + " is true, false, or without a value, not '" + text + "'");
                })
        .orElse(false);
  }

  /** The value of one that is a time. */
  Optional<Duration> time(String name) {
    return text(name)
        .map(
            text ->
                DurationText.parse(text)
                    .orElseThrow(
                        () ->
                            new Problem.Refusal(
                                400,
                                name
                                    + " is a time, "
                                    + DurationText.EXAMPLES
                                    + ", not '"
                                    + text
                                    + "'")));
  }

  /** The same, from {@code least} to {@code most}. */
  Optional<Duration> time(String name, Duration min, Duration max) {
    Optional<Duration> time = time(name);
    boolean isOut =
        time.filter(given -> given.compareTo(min) < 0 || given.compareTo(max) > 0).isPresent();
    if (isOut) {
      throw new Problem.Refusal(
          400,
          "%s is %s to %s, not '%s'"
              .formatted(name, DurationText.of(min), DurationText.of(max), values.get(name)));
    }
    return time;
  }

  /** The value of one that is a time of day. */
  Optional<Instant> instant(String name) {
    return text(name)
        .map(
            text -> {
              try {
                // A query reads the plus of an offset as a space.
                return OffsetDateTime.parse(text.replace(' ', '+')).toInstant();
              } catch (DateTimeParseException invalid) {
                throw new Problem.Refusal(
                    400,
                    name
                        + " is a time of day such as 2026-12-24T18:00:00+01:00, not '"
                        + text
                        + "'");
              }
            });
  }

  /** The value of one that is a number of up to 18 digits. */
  Optional<Long> number(String name) {
    return text(name)
        .map(
            text -> {
              if (!text.matches("[0-9]{1,18}")) {
                throw new Problem.Refusal(400, name + " is a number, not '" + text + "'");
              }
              return Long.parseLong(text);
            });
  }

  /**
   * The same as an {@code int}. A larger number becomes the largest one, to be out of range too.
   */
  Optional<Integer> count(String name) {
    return number(name).map(number -> (int) Math.min(Integer.MAX_VALUE, number));
  }
}
