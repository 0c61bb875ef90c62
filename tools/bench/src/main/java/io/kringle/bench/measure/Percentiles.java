package io.kringle.bench.measure;

import java.util.List;
import java.util.function.ToDoubleFunction;

/** Computes exact percentiles of a benchmark's rounds and samples. */
public final class Percentiles {
  private Percentiles() {}

  /** Returns a percentile of ascending nanoseconds in milliseconds, or 0 without samples. */
  public static double millis(long[] sorted, double percent) {
    int rank = Math.min(sorted.length - 1, (int) (sorted.length * percent / 100));
    return sorted.length == 0 ? 0 : sorted[rank] / 1e6;
  }

  public static <T> double median(List<T> rounds, ToDoubleFunction<T> figure) {
    return rounds.stream().mapToDouble(figure).sorted().toArray()[rounds.size() / 2];
  }
}
