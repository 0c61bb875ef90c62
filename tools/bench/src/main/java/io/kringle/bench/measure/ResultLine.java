package io.kringle.bench.measure;

import java.util.Locale;

/**
 * Formats a benchmark's result as one machine-readable line. The line is the word {@code result},
 * followed by {@code key=value} pairs.
 */
public final class ResultLine {
  private static final double BASELINE_TARGET = 0.95;

  private final StringBuilder line = new StringBuilder("result");

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not a dependency.
  public ResultLine add(String format, Object... values) {
    line.append(' ').append(String.format(Locale.ROOT, format, values));
    return this;
  }

  public ResultLine add(Measured round) {
    return add("rate=%.0f median-us=%.1f", round.rate(), round.micros(50))
        .add("p99-us=%.1f p999-us=%.1f", round.micros(99), round.micros(99.9))
        .add("cpu-us=%.1f", round.processorMicros());
  }

  public void print() {
    System.out.println(line);
  }

  /** Prints the line with the system's load average. */
  public void printWithLoad() {
    add("load=%.1f", Machine.load()).print();
  }

  /** Prints the line with whether the targets were met, and returns that verdict. */
  public boolean printVerdict(boolean holds) {
    add("holds=%b", holds).printWithLoad();
    return holds;
  }

  /** Prints a round, and returns whether it keeps up with the rate of another build, if not 0. */
  public boolean printAgainstBaseline(Measured round, int baseline) {
    add(round);
    if (baseline == 0) {
      printWithLoad();
      return true;
    }
    double ratio = round.rate() / baseline;
    return add("baseline=%d ratio=%.2f target=%.2f", baseline, ratio, BASELINE_TARGET)
        .printVerdict(ratio >= BASELINE_TARGET);
  }
}
