package io.kringle.cli;

import java.util.regex.Pattern;

/** Checks of what a command is given; each failure is bad usage and names the culprit. */
final class ArgumentChecks {
  private static final Pattern BEGINNING = Pattern.compile("now|oldest|[0-9]{1,18}");
  private static final Pattern NUMBER = Pattern.compile("[0-9A-Fa-f]{1,16}");

  private ArgumentChecks() {}

  /** A key, topic or name: not empty. */
  static String name(String what, String text) {
    if (text.isEmpty()) {
      throw CommandFailure.usage("the " + what + " is empty");
    }
    return text;
  }

  /** Where a subscription begins. */
  static String beginning(String text) {
    if (!BEGINNING.matcher(text).matches()) {
      throw CommandFailure.usage(
          "--from must be now, oldest or the number of a message, was '"
              + TerminalEscapes.text(text)
              + "'");
    }
    return text;
  }

  /** The number of an arc. */
  static String arc(String text) {
    if (!NUMBER.matcher(text).matches()) {
      throw CommandFailure.usage(
          "the number of an arc must be hexadecimal, as 'arc list' shows it, was '"
              + TerminalEscapes.text(text)
              + "'");
    }
    return text;
  }

  /** A count that is at least so much. */
  static long atLeast(long min, String option, long count) {
    if (count < min) {
      throw CommandFailure.usage(option + " must be at least " + min + ", was " + count);
    }
    return count;
  }

  /** What goes into a header (RFC 9110, section 5.5), where anything but ASCII would be changed. */
  static String header(String option, String text) {
    if (text.isEmpty() || !text.chars().allMatch(c -> c >= ' ' && c < 0x7F)) {
      throw CommandFailure.usage(
          option + " must be printable ASCII, was '" + TerminalEscapes.text(text) + "'");
    }
    return text;
  }
}
