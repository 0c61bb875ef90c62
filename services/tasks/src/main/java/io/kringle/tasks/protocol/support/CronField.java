package io.kringle.tasks.protocol.support;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One of the five fields of a cron expression, with its syntax as in crontab(5). */
enum CronField {
  MINUTE("minute", 0, 59, ""),
  HOUR("hour", 0, 23, ""),
  DAY_OF_MONTH("day of the month", 1, 31, ""),
  MONTH("month", 1, 12, "jan feb mar apr may jun jul aug sep oct nov dec"),
  /** Both 0 and 7 are Sunday. */
  DAY_OF_WEEK("day of the week", 0, 7, "sun mon tue wed thu fri sat");

  private static final Pattern ELEMENT =
      Pattern.compile("(?:\\*|(?<from>\\w+)(?:-(?<to>\\w+))?)(?:/(?<step>\\d{1,9}))?");
  private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

  private final String label;
  private final int min;
  private final int max;

  /** The names of the values from {@link #min} on, separated by spaces. */
  private final String names;

  CronField(String label, int min, int max, String names) {
    this.label = label;
    this.min = min;
    this.max = max;
    this.names = names;
  }

  /**
   * Parses a list of values and ranges.
   *
   * @return the set of values, with bit {@code n} for value {@code n}
   * @throws IllegalArgumentException with the cause, if the text is not valid
   */
  long parse(String text) {
    long values = 0;
    for (String element : text.split(",", -1)) {
      values |= parseElement(element);
    }
    return values;
  }

  private long parseElement(String element) {
    Matcher parts = ELEMENT.matcher(element);
    if (!parts.matches()) {
      throw invalid(element, "must be *, a value or a range, such as 1, 1-5, 1-5/2 or */2");
    }
    String first = parts.group("from");
    String last = parts.group("to");
    String every = parts.group("step");
    if (first != null && last == null && every != null) {
      throw invalid(
          element,
          "has a step (/n) but no range to step through; write " + first + "-" + max + "/" + every);
    }
    int from = first == null ? min : value(first);
    int to = first == null ? max : last == null ? from : value(last);
    if (this == DAY_OF_WEEK && to == 0 && from > 0) {
      // As in fri-sun.
      to = max;
    }
    if (from > to) {
      throw invalid(element, "must be an ascending range; split it into two");
    }
    int step = every == null ? 1 : Integer.parseInt(every);
    if (step == 0) {
      throw invalid(element, "must have a step of at least 1");
    }
    long values = 0;
    for (int value = from; value <= to; value += step) {
      values |= 1L << value;
    }
    return values;
  }

  private int value(String text) {
    int named = List.of(names.split(" ", -1)).indexOf(text.toLowerCase(Locale.ROOT));
    if (named >= 0) {
      return min + named;
    }
    int value = NUMBER.matcher(text).matches() ? Integer.parseInt(text) : -1;
    if (value < min || value > max) {
      throw invalid(
          text, "must be " + min + " to " + max + (names.isEmpty() ? "" : ", or one of " + names));
    }
    return value;
  }

  private IllegalArgumentException invalid(String text, String problem) {
    return new IllegalArgumentException("the " + label + " '" + text + "' " + problem);
  }
}
