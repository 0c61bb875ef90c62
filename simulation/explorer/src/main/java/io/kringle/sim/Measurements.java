package io.kringle.sim;

import java.util.HashMap;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** Collects the totals, maxima and latencies of one or more simulation runs. Not thread-safe. */
public final class Measurements {
  private static final int SIGNIFICANT_DIGITS = 3;

  private final Map<String, Long> totals = new HashMap<>();
  private final Map<String, Peak> maxima = new HashMap<>();
  private final Map<String, Histogram> latencies = new HashMap<>();

  private record Peak(long value, long seed) {
    static final Peak NONE = new Peak(0, -1);

    /** A tie goes to the lower seed, so that the order in which runs finish has no effect. */
    Peak max(Peak other) {
      return value > other.value || (value == other.value && seed < other.seed) ? this : other;
    }
  }

  /** Adds to a {@linkplain Figure#total total}. */
  public void add(Figure figure, long count) {
    totals.merge(figure.key(), count, Long::sum);
  }

  /** Raises a {@linkplain Figure#maximum maximum} to at least this value. */
  public void max(Figure figure, long value) {
    maxima.merge(figure.key(), new Peak(value, -1), Peak::max);
  }

  /** Records a latency in the named series. */
  public void latency(String series, long nanos) {
    histogram(series).recordValue(nanos);
    maxima.merge(series, new Peak(nanos, -1), Peak::max);
  }

  /** Returns the current value of a total or a maximum. */
  public long count(Figure figure) {
    return figure.formula().apply(this).longValue();
  }

  /** Returns a percentile, 0 to 100, of a series in nanoseconds, or 0 if the series is empty. */
  public long percentile(String series, double percentile) {
    return Math.min(histogram(series).getValueAtPercentile(percentile), maximum(series));
  }

  /** Returns the seed with the highest latency in a series, or -1 if no seed was merged. */
  public long slowestSeed(String series) {
    return maxima.getOrDefault(series, Peak.NONE).seed();
  }

  long total(String key) {
    return totals.getOrDefault(key, 0L);
  }

  long maximum(String key) {
    return maxima.getOrDefault(key, Peak.NONE).value();
  }

  /** Adds the measurements of one seed. */
  public void merge(long seed, Measurements run) {
    run.totals.forEach((key, count) -> totals.merge(key, count, Long::sum));
    run.maxima.forEach((key, peak) -> maxima.merge(key, new Peak(peak.value(), seed), Peak::max));
    run.latencies.forEach((series, values) -> histogram(series).add(values));
  }

  private Histogram histogram(String series) {
    return latencies.computeIfAbsent(series, none -> new Histogram(SIGNIFICANT_DIGITS));
  }
}
