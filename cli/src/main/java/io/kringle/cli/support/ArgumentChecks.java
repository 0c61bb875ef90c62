package io.kringle.cli.support;

import java.util.function.Supplier;

/** Validates command-line arguments. Each failure is a usage error that names the argument. */
public final class ArgumentChecks {
  private ArgumentChecks() {}

  public static void notEmpty(String name, String value) {
    if (value.isEmpty()) {
      throw CommandFailure.usage("the " + name + " is empty");
    }
  }

  public static void matches(String regex, String name, String expected, String value) {
    if (!value.matches(regex)) {
      throw CommandFailure.usage(
          name + " must be " + expected + ", was '" + TerminalEscapes.text(value) + "'");
    }
  }

  public static long atLeast(long min, String option, long value) {
    if (value < min) {
      throw CommandFailure.usage(option + " must be at least " + min + ", was " + value);
    }
    return value;
  }

  /** Runs a parser and turns its {@link IllegalArgumentException} into a usage error. */
  public static <T> T parsed(Supplier<T> parser) {
    try {
      return parser.get();
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(String.valueOf(e.getMessage()));
    }
  }
}
