package io.kringle.sim.workload;

import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts between the integer value of a {@link WorkloadOption} and its command-line form. */
public enum OptionUnit {
  /** A plain integer. */
  COUNT("N", "a whole number", 0, ""),
  /** A size in units of 1 000 bytes, written like {@code 5GB}. */
  KILOBYTES("SIZE", "a size such as 500kB, 100MB or 5GB", 0, "kB", "MB", "GB"),
  /** A rate in units of 1 000 bytes per second, written like {@code 500MB/s}. */
  KILOBYTES_PER_SECOND("RATE", "a rate such as 500MB/s or 5GB/s", 0, "kB/s", "MB/s", "GB/s"),
  /** A fraction in thousandths, written like {@code 0.05}. */
  THOUSANDTHS("F", "a fraction with up to three decimals, such as 0.05", 3, "");

  private static final Pattern FORM = Pattern.compile("(-?[0-9]{1,18}(?:\\.[0-9]{1,9})?) ?(.*)");

  private final String label;
  private final String expected;
  private final int decimals;

  /** Each suffix stands for 1 000 times the previous one. */
  @SuppressWarnings("ImmutableEnumChecker") // Justification: List.of is immutable.
  private final List<String> suffixes;

  OptionUnit(String label, String expected, int decimals, String... suffixes) {
    this.label = label;
    this.expected = expected;
    this.decimals = decimals;
    this.suffixes = List.of(suffixes);
  }

  /** Returns the placeholder for a value in a help text. */
  public String label() {
    return label;
  }

  /** Returns the shortest command-line form of a value. */
  public String format(int value) {
    return suffixes.stream()
        .map(suffix ->
            BigDecimal.valueOf(value, exponent(suffix)).stripTrailingZeros().toPlainString()
                + suffix)
        .min(Comparator.comparingInt(String::length))
        .orElseThrow();
  }

  BigDecimal parse(String option, String text) {
    Matcher form = FORM.matcher(text);
    if (form.matches() && suffixes.contains(form.group(2))) {
      BigDecimal value = new BigDecimal(form.group(1)).movePointRight(exponent(form.group(2)));
      if (value.stripTrailingZeros().scale() <= 0) {
        return value;
      }
    }
    throw new IllegalArgumentException(option + " must be " + expected + ", was '" + text + "'");
  }

  private int exponent(String suffix) {
    return decimals + 3 * suffixes.indexOf(suffix);
  }
}
