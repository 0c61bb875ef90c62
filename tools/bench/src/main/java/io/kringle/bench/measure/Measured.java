package io.kringle.bench.measure;

import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;

/**
 * The throughput and latencies of one round of a benchmark. Times are in nanoseconds.
 *
 * @param count the number of successful operations
 * @param processorNanos the CPU time of all processes
 * @param latencies the latencies of the successful operations
 * @param failed the latencies of the failed operations
 */
public record Measured(
    long count,
    long nanos,
    long processorNanos,
    Histogram latencies,
    Histogram failed,
    Optional<Throwable> firstFailure) {

  /** Summarizes a round without failures, from a sample of its latencies. */
  public static Measured of(long count, long nanos, long processorNanos, LongStream sample) {
    Histogram latencies = histogram();
    sample.forEach(latencies::recordValue);
    return new Measured(count, nanos, processorNanos, latencies, histogram(), Optional.empty());
  }

  /** Returns an empty, thread-safe histogram for latencies. */
  public static Histogram histogram() {
    return new AtomicHistogram(TimeUnit.MINUTES.toNanos(10), 3);
  }

  /** Returns the successful operations per second. */
  public double rate() {
    return count * 1e9 / nanos;
  }

  /** Returns a percentile of the latencies in microseconds. */
  public double micros(double percent) {
    return latencies.getValueAtPercentile(percent) / 1e3;
  }

  /** Returns the CPU time per successful operation in microseconds. */
  public double processorMicros() {
    return processorNanos / 1e3 / count;
  }

  public long failures() {
    return failed.getTotalCount();
  }

  /** Returns this result, or throws if an operation failed. */
  public Measured requireSuccess() {
    if (firstFailure.isPresent()) {
      throw new IllegalStateException(failures() + " operations failed", firstFailure.get());
    }
    return this;
  }

  public void print(String durability, int inFlight, String what) {
    System.out.printf(
        Locale.ROOT, "%-6s %2d in flight: %-9s %s%n", durability, inFlight, what, this);
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%,9.0f/s, median %,6.1f µs, p99 %,6.1f µs, p99.9 %,6.1f µs, processor time %,6.1f µs",
        rate(),
        micros(50),
        micros(99),
        micros(99.9),
        processorMicros());
  }
}
