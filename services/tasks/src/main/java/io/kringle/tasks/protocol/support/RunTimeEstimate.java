package io.kringle.tasks.protocol.support;

import java.time.Duration;

/**
 * Estimates the run time of a queue's tasks. Short tasks are dispatched to a worker in batches, so
 * that their results also return in batches, which is much cheaper.
 */
public final class RunTimeEstimate {
  /** The target run time of one batch, in microseconds. */
  private static final long SPAN = Duration.ofMillis(5).toNanos() / 1_000;

  private static final int MAX_BATCH_SIZE = 64;
  private static final int WEIGHT = 16;

  /** The moving average in microseconds. Tasks are assumed to be slow at first. */
  private double mean = SPAN;

  public void record(long micros) {
    mean += (micros - mean) / WEIGHT;
  }

  public int batchSize() {
    return (int) Math.max(1, Math.min(MAX_BATCH_SIZE, SPAN / Math.max(1, mean)));
  }
}
