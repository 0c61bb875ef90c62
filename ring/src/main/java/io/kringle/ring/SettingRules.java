package io.kringle.ring;

import java.time.Duration;
import java.util.Locale;

/**
 * Checks of settings, used by the records that hold them. Each message begins with the name that
 * the setting has in {@code reference.conf}, relative to its record: a reader of configuration
 * files puts the path before it.
 */
public final class SettingRules {
  private static final Duration SHORTEST = Duration.ofMillis(1);

  /** A long counts its nanoseconds, and those of hundreds of such times together. */
  private static final Duration LONGEST = Duration.ofDays(365);

  private SettingRules() {}

  /**
   * Refuses a value that breaks its rule.
   *
   * @param holds whether the rule holds
   * @param setting the name of the setting
   * @param rule what is right, such as {@code must be between 1 and 9}
   * @throws IllegalArgumentException if it does not hold, with name, rule and value
   */
  public static void require(boolean holds, String setting, String rule, Object actual) {
    if (!holds) {
      Object shown = actual instanceof Duration time ? text(time) : actual;
      throw new IllegalArgumentException(setting + " " + rule + ", was " + shown);
    }
  }

  /** As in a configuration file: {@code 0.5s}, not {@code PT0.5S}. */
  private static String text(Duration time) {
    return time.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
  }

  /** Refuses a time that is shorter than a millisecond or longer than 365 days. */
  public static void requireTime(String setting, Duration value) {
    boolean inRange = value.compareTo(SHORTEST) >= 0 && value.compareTo(LONGEST) <= 0;
    require(inRange, setting, "must be between 1ms and 365d", value);
  }

  /** Refuses a time that is negative or longer than 365 days. */
  public static void requireTimeOrZero(String setting, Duration value) {
    boolean inRange = !value.isNegative() && value.compareTo(LONGEST) <= 0;
    require(inRange, setting, "must be between 0s and 365d", value);
  }

  /** Refuses a number below 0. */
  public static void requireNotNegative(String setting, long value) {
    require(value >= 0, setting, "must be at least 0", value);
  }

  /** Refuses a number below 1. */
  public static void requirePositive(String setting, long value) {
    require(value >= 1, setting, "must be at least 1", value);
  }

  /** Refuses a duration that is shorter than another one. */
  public static void requireNotShorter(String setting, Duration value, String than, Duration min) {
    require(
        value.compareTo(min) >= 0, setting, "must be at least " + than + ", " + text(min), value);
  }
}
