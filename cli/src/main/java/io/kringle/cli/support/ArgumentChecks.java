package io.kringle.cli.support;

import java.util.regex.Pattern;

/** Checks of what a command is given; each failure is bad usage and names the culprit. */
public final class ArgumentChecks {
  private static final Pattern BEGINNING = Pattern.compile("now|oldest|[0-9]{1,18}");
  private static final Pattern NUMBER = Pattern.compile("[0-9A-Fa-f]{1,16}");

  private ArgumentChecks() {}

  /** A key, topic or name: not empty. */
  public static String name(String what, String text) {
    if (text.isEmpty()) {
      throw CommandFailure.usage("the " + what + " is empty");
    }
    return text;
  }

  /** Where a subscription begins. */
  public static String beginning(String text) {
    if (!BEGINNING.matcher(text).matches()) {
      throw CommandFailure.usage(
          "--from must be now, oldest or the number of a message, was '"
              + TerminalEscapes.text(text)
              + "'");
    }
    return text;
  }

  /** The number of an arc. */
  public static String arc(String text) {
    if (!NUMBER.matcher(text).matches()) {
      throw CommandFailure.usage(
          "the number of an arc must be hexadecimal, as 'arc list' shows it, was '"
              + TerminalEscapes.text(text)
              + "'");
    }
    return text;
  }

  /** A count that is at least so much. */
  public static long atLeast(long min, String option, long count) {
    if (count < min) {
      throw CommandFailure.usage(option + " must be at least " + min + ", was " + count);
    }
    return count;
  }

  /** What goes into a header (RFC 9110, section 5.5), where anything but ASCII would be changed. */
  public static String header(String option, String text) {
    if (text.isEmpty() || !text.chars().allMatch(c -> c >= ' ' && c < 0x7F)) {
      throw CommandFailure.usage(
          option + " must be printable ASCII, was '" + TerminalEscapes.text(text) + "'");
    }
    return text;
  }
}
