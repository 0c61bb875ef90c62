package io.kringle.node.spi.admission;

/**
 * Lowers a node's limit of concurrent calls below its usual minimum while the ring stays congested,
 * because there are many callers or the calls are large. Callers cannot see each other, so this
 * works like congestion control in TCP: late calls lower the limit by a factor, and timely calls
 * raise it by one per round trip. Latencies exclude the application's code. Times are in
 * nanoseconds. Not thread-safe.
 */
final class CongestionLimit {
  static final int MIN = 4;

  /** The time that a call may spend in the ring's queues: beyond it, messages are repeated. */
  static final long MAX_DELAY = 400_000_000;

  /** The shares of late calls above which the ring is congested, and below which it has room. */
  private static final double CONGESTED = 0.1;

  private static final double RECOVERED = 0.01;
  private static final int WEIGHT = 32;

  /** The time without calls after which the ring no longer counts as congested. */
  private static final long LAPSE = 60_000_000_000L;

  /** A late call that began this long after the previous one had ended starts a new series. */
  private static final long CALM = 2_000_000_000L;

  /** It has no effect at {@link WindowSize#MIN}. */
  private double limit = WindowSize.MIN;

  /** The latency that less concurrency does not remove, such as that of a slow disk. */
  private long base;

  private long fastest = Long.MAX_VALUE;
  private double lateShare;
  private long succeededAt;

  /** The ends of the first and of the latest call in a series of late ones. */
  private long firstLateAt;

  private long lastLateAt;

  /** The time of the latest end or probe. */
  private long activeAt;

  CongestionLimit(long now) {
    succeededAt = now;
    activeAt = now;
    firstLateAt = now;
    lastLateAt = now;
  }

  /** Lifts a limit that no recent call has confirmed, as only calls could raise it otherwise. */
  void expire(long now) {
    if (now - activeAt > LAPSE) {
      limit = WindowSize.MIN;
      lateShare = 0;
    }
  }

  boolean isInForce() {
    return limit < WindowSize.MIN;
  }

  boolean isReached(int running) {
    return isInForce() && running >= (int) limit;
  }

  /**
   * Records the end of a call. A failure counts only if it is late and nothing has succeeded
   * meanwhile, because one range without a leader is no congestion.
   *
   * @param concurrency the number of calls in progress at its start
   */
  void end(int concurrency, long took, boolean isOk, long now) {
    activeAt = now;
    if (isOk) {
      succeededAt = now;
      base = Math.min(base, took);
      fastest = Math.min(fastest, took);
    }
    boolean isLate = took - base > MAX_DELAY;
    if (!isOk && !(isLate && now - succeededAt >= took)) {
      return;
    }
    if (isLate && isFirstLateRound(took, now)) {
      return;
    }
    lateShare += ((isLate ? 1 : 0) - lateShare) / WEIGHT;
    double fitting = fitting(concurrency, took - base);
    if (isOk && concurrency <= MIN && limit < MIN + 1 && fitting(MIN, took - base) < MIN + 1) {
      // Late or not, this delay would keep the limit at its minimum for good.
      base += (took - base) / MIN;
      lateShare /= 2;
    } else if (!isLate) {
      double step = lateShare < RECOVERED ? 1 : lateShare < 3 * CONGESTED ? 1 / limit : 0;
      double raised = Math.min(fitting, limit + step);
      limit = Math.min(WindowSize.MIN, Math.max(limit, raised));
    } else if (lateShare > CONGESTED) {
      limit = Math.max(MIN, Math.min(limit, fitting));
    }
  }

  /**
   * A pause, such as an election, makes all calls in progress late at once, however few they are.
   * Only congestion also delays the calls that begin after the first of those has ended.
   */
  private boolean isFirstLateRound(long took, long now) {
    if (!isInForce() && now - took - lastLateAt >= CALM) {
      firstLateAt = now;
    }
    lastLateAt = now;
    return !isInForce() && now - took - firstLateAt < 0;
  }

  /** Returns the size up to which the window may grow, judged by one success. */
  double room(int concurrency, long took) {
    return fitting(concurrency, took - Math.max(base, fastest));
  }

  /** By Little's law, the delay is proportional to the concurrency. */
  private static double fitting(int concurrency, long delay) {
    return 0.9 * concurrency * MAX_DELAY / Math.max(1, delay);
  }

  /** Makes room for one more call if all seem stuck. Called while calls wait. */
  void probe(int running, long now) {
    if (isReached(running) && running <= limit && now - activeAt > base + MAX_DELAY) {
      activeAt = now;
      limit++;
    }
  }
}
