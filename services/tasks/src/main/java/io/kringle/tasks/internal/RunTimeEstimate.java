package io.kringle.tasks.internal;

import java.time.Duration;

/**
 * How long the tasks of a queue take. Quick ones are handed to one node together: their outcomes
 * come together too, which costs far less.
 */
public final class RunTimeEstimate {
  /** A node gets as many tasks at once as it runs in this time, one after the other. */
  private static final long SPAN = Duration.ofMillis(5).toNanos() / 1_000;

  private static final int MAX_BATCH_SIZE = 64;
  private static final int WEIGHT = 16;

  /** The mean of the last ones, in microseconds; it begins as if tasks were slow. */
  private double mean = SPAN;

  /** An attempt took so long. */
  public void record(long micros) {
    mean += (micros - mean) / WEIGHT;
  }

  /** How many tasks are run one after the other in a moment; one at least. */
  public int batchSize() {
    return (int) Math.max(1, Math.min(MAX_BATCH_SIZE, SPAN / Math.max(1, mean)));
  }
}
