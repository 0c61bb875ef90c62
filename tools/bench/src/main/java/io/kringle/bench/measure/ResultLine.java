package io.kringle.bench.measure;

import java.util.Locale;

/**
 * Formats a benchmark's result as one machine-readable line. The line is the word {@code result},
 * followed by {@code key=value} pairs.
 */
public final class ResultLine {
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
}
