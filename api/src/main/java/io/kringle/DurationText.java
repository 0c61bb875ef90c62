package io.kringle;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Formats and parses durations such as {@code 500ms}, {@code 90s}, {@code 5m}, {@code 2h} and
 * {@code 30d}.
 */
public final class DurationText {
  /** Examples of the format, for error messages. */
  public static final String EXAMPLES = "such as 500ms, 90s, 5m or 2h";

  private static final Pattern FORM = Pattern.compile("([0-9]{1,12})(ms|s|m|h|d)");

  private DurationText() {}

  /** Formats a duration in the largest unit, up to hours, that represents it exactly. */
  public static String of(Duration time) {
    long millis = TimeUnit.MILLISECONDS.convert(time);
    if (millis % 1_000 != 0) {
      return millis + "ms";
    }
    long seconds = millis / 1_000;
    return seconds % 3_600 == 0 && seconds > 0
        ? seconds / 3_600 + "h"
        : seconds % 60 == 0 && seconds > 0 ? seconds / 60 + "m" : seconds + "s";
  }

  /** Parses a duration. Returns empty if the text is malformed. */
  public static Optional<Duration> parse(String text) {
    Matcher matcher = FORM.matcher(text);
    if (!matcher.matches()) {
      return Optional.empty();
    }
    long amount = Long.parseLong(matcher.group(1));
    return Optional.of(
        switch (matcher.group(2)) {
          case "ms" -> Duration.ofMillis(amount);
          case "s" -> Duration.ofSeconds(amount);
          case "m" -> Duration.ofMinutes(amount);
          case "h" -> Duration.ofHours(amount);
          default -> Duration.ofDays(amount);
        });
  }
}
