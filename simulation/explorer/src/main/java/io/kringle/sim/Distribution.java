package io.kringle.sim;

import java.util.Collection;

/**
 * Summary statistics of a series of values measured in a simulation. Percentiles use the nearest
 * rank. All values are 0 for an empty sample.
 */
public record Distribution(double mean, double p50, double p90, double p99, double max) {

  public static Distribution of(Collection<? extends Number> values) {
    double[] sorted = values.stream().mapToDouble(Number::doubleValue).sorted().toArray();
    double sum = 0;
    for (double value : sorted) {
      sum += value;
    }
    return sorted.length == 0
        ? new Distribution(0, 0, 0, 0, 0)
        : new Distribution(
            sum / sorted.length,
            percentile(sorted, 50),
            percentile(sorted, 90),
            percentile(sorted, 99),
            sorted[sorted.length - 1]);
  }

  private static double percentile(double[] sorted, int percent) {
    int rank = (int) Math.ceil(sorted.length * (percent / 100.0));
    return sorted[Math.max(rank, 1) - 1];
  }
}
