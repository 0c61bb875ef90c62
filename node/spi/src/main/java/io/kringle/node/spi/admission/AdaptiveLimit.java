package io.kringle.node.spi.admission;

import java.time.Duration;

/**
 * Limits the concurrency of a handler that gets slower with each further request, because it waits
 * for processors, a connection pool or a queue of its own.
 *
 * <p>There is no limit until most requests outlast their callers. By Little's law, the duration of
 * a saturated handler is proportional to its concurrency, so the limit then becomes the concurrency
 * at which a request takes three quarters of its time. The limit rises as the handler gets faster,
 * and lapses when it is no longer reached. Times are in nanoseconds. Not thread-safe.
 */
final class AdaptiveLimit {
  private static final double TARGET = 0.75;

  /** Lets the limit rise for a handler that misses the target at any concurrency. */
  private static final double TOLERANCE = 1.1;

  /** Counts a handler as late if it gives up at its deadline, which it knows in milliseconds. */
  private static final long ROUNDING = 1_000_000;

  private static final long LAPSE = Duration.ofSeconds(10).toNanos();
  private static final int WEIGHT = 8;

  private double limit = Double.POSITIVE_INFINITY;

  /** The moving average of the share of late requests. */
  private double late;

  /** The moving average of the part of its target time that a request takes, per concurrency. */
  private double cost;

  /** The duration of the fastest request that was not late; 0 if there is none. */
  private long fastest;

  /** The last time at which the limit was lowered or held a request back. */
  private long neededAt;

  /** The estimate at the last request that was not late, and its time. */
  private double proven;

  private long provenAt;

  boolean allowsMoreThan(int running, long now) {
    if (now - neededAt > LAPSE && running < limit) {
      limit = Double.POSITIVE_INFINITY;
    }
    if (running >= limit) {
      neededAt = now;
    }
    return running < limit;
  }

  /**
   * Records a finished request.
   *
   * @param concurrency the number of running requests when it started, including itself
   * @param allowed the time that its caller had left when it started
   */
  void record(int concurrency, long took, long allowed, long now) {
    boolean isLate = took >= allowed - ROUNDING;
    if (!isLate && (fastest == 0 || took < fastest)) {
      fastest = took;
    }
    double target = Math.max(1, Math.max(TARGET * allowed, TOLERANCE * fastest));
    // One request may always run, so a cost above 1 would only delay the recovery.
    double change = Math.min(1, Math.max(1, took) / target / concurrency) - cost;
    // A late request may have been dropped at its deadline, so its duration is only a lower bound.
    if (!isLate || change > 0) {
      cost += change / (cost == 0 ? 1 : WEIGHT);
    }
    late += ((isLate ? 1 : 0) - late) / WEIGHT;
    if (!isLate) {
      limit = Math.max(limit, 1 / cost);
      proven = 1 / cost;
      provenAt = now;
    } else if (late > 0.5) {
      // A pause of the process makes all running requests late, at any concurrency.
      double floor = now - provenAt < LAPSE ? proven : 0;
      limit = Math.min(limit, Math.max(floor, 1 / cost));
      neededAt = now;
    }
  }
}
