package io.kringle.common;

import java.time.Duration;
import java.util.Locale;

/**
 * Validates settings. Each error message starts with the setting's name in {@code reference.conf},
 * relative to its record; the configuration reader prepends the path.
 */
public final class SettingRules {
  private static final Duration MIN_DURATION = Duration.ofMillis(1);

  /** Hundreds of such durations still fit in a long, in nanoseconds. */
  private static final Duration MAX_DURATION = Duration.ofDays(365);

  private SettingRules() {}

  /**
   * Rejects a value that violates its rule.
   *
   * @param rule the requirement, such as {@code must be between 1 and 9}
   * @throws IllegalArgumentException with the setting, the rule and the value
   */
  public static void require(boolean holds, String setting, String rule, Object actual) {
    if (!holds) {
      Object shown = actual instanceof Duration time ? text(time) : actual;
      throw new IllegalArgumentException(setting + " " + rule + ", was " + shown);
    }
  }

  /** Formats as in a configuration file: {@code 0.5s}, not {@code PT0.5S}. */
  private static String text(Duration time) {
    return time.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
  }

  /** Requires a duration between 1 ms and 365 days. */
  public static void requireTime(String setting, Duration value) {
    boolean inRange = value.compareTo(MIN_DURATION) >= 0 && value.compareTo(MAX_DURATION) <= 0;
    require(inRange, setting, "must be between 1ms and 365d", value);
  }

  /** Requires a duration between 0 and 365 days. */
  public static void requireTimeOrZero(String setting, Duration value) {
    boolean inRange = !value.isNegative() && value.compareTo(MAX_DURATION) <= 0;
    require(inRange, setting, "must be between 0s and 365d", value);
  }

  public static void requireNotNegative(String setting, long value) {
    Ranges.notNegative(setting, value);
  }

  public static void requirePositive(String setting, long value) {
    Ranges.atLeast(setting, 1, value);
  }

  public static void requireBetween(String setting, long value, long min, long max) {
    require(value >= min && value <= max, setting, "must be between " + min + " and " + max, value);
  }

  /**
   * Requires a duration of at least {@code min}, which is the value of the setting {@code than}.
   */
  public static void requireNotShorter(String setting, Duration value, String than, Duration min) {
    require(
        value.compareTo(min) >= 0, setting, "must be at least " + than + ", " + text(min), value);
  }
}
