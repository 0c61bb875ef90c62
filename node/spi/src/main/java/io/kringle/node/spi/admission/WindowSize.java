package io.kringle.node.spi.admission;

/**
 * Finds the number of concurrent calls that keeps the ring busy, while the queues on the way stay
 * short. By Little's law, the latency of a saturated ring is proportional to that number. The size
 * changes once per round, which ends when the calls of earlier rounds have ended, or after {@link
 * #ROUND}. Times are in nanoseconds. Not thread-safe.
 *
 * <p>Calls that are stuck, such as those to a range without a leader, must not hold up the others.
 * So a failure counts only if nothing succeeds, and the size grows while nothing ends.
 */
final class WindowSize {
  /**
   * Only a {@link CongestionLimit} takes a window below this size. It is the default number of
   * threads of a handler.
   */
  static final int MIN = 64;

  /** The longest round, and the latency that is never late. Far below the timeout of an attempt. */
  static final long ROUND = 250_000_000;

  /** A few slow calls have causes of their own, such as a lock or a lost message. */
  private static final double TOLERATED_LATE = 0.05;

  /** The calls that begin in a round in which none succeeds, to find out whether all are stuck. */
  private static final int PROBES = 8;

  /** The growth for each success, so that a few lucky calls do not double the size. */
  private static final int GROWTH = 4;

  /** The size is forgotten if no call has waited for this long. */
  private static final long LAPSE = 40 * ROUND;

  private final boolean awaitsHandlers;
  private int size = MIN;
  private int running;

  /** The latency at the minimum size, which distance or the application causes. */
  private long base;

  private long neededAt;
  private Round round;

  /** The state of the window at the start of a call. */
  record Start(Round round, long at, int concurrency, int size) {}

  /** The calls that have ended in one round. */
  static final class Round {
    private final long began;
    private int olderCalls;
    private int ended;
    private int succeeded;
    private int late;
    private int atMinimum;
    private long latencies;
    private boolean hasLateFailure;

    /** The sum, over the late calls, of the concurrency at which each would have been in time. */
    private double fitting;

    /** The size at which no timely call would have been late. */
    private double room = Double.POSITIVE_INFINITY;

    Round(long began, int olderCalls) {
      this.began = began;
      this.olderCalls = olderCalls;
    }
  }

  /**
   * Creates the size of a new window.
   *
   * @param awaitsHandlers whether the calls wait for the application on another node. Its handlers
   *     may be slow without being busy, so only the mean latency counts, and silence means little
   */
  WindowSize(boolean awaitsHandlers, long now) {
    this.awaitsHandlers = awaitsHandlers;
    round = new Round(now, 0);
    neededAt = now;
  }

  int running() {
    return running;
  }

  boolean isFull() {
    return running >= size;
  }

  /** Returns the latency above which a call is late. */
  long target() {
    return Math.max(ROUND, base + Math.min(base, ROUND));
  }

  Start begin(long now) {
    if (running == 0) {
      size = now - neededAt > LAPSE ? MIN : size;
      round = new Round(now, 0);
    }
    return new Start(round, now, ++running, size);
  }

  void end(Start start, boolean isOk, long now) {
    running--;
    round.ended++;
    round.olderCalls -= start.round() == round ? 0 : 1;
    long took = Math.max(1, now - start.at());
    double headroom = (double) target() / took;
    if (!isOk) {
      round.hasLateFailure |= headroom < 1;
      return;
    }
    round.succeeded++;
    round.latencies += took;
    round.atMinimum += start.concurrency() <= MIN ? 1 : 0;
    if (headroom < 1) {
      round.late++;
      round.fitting += start.concurrency() * headroom;
    } else {
      round.room = Math.min(round.room, start.size() * headroom);
    }
  }

  /** Keeps the size from growing beyond a bound at the end of this round. */
  void limitGrowth(double bound) {
    round.room = Math.min(round.room, bound);
  }

  /** Ends the round if it is over. The size grows only while calls wait. */
  void adjust(boolean areCallsWaiting, long now) {
    neededAt = areCallsWaiting ? now : neededAt;
    if (now - round.began < ROUND && (round.olderCalls > 0 || round.ended == 0)) {
      return;
    }
    long mean = round.latencies / Math.max(1, round.succeeded);
    if (round.succeeded > 0 && round.atMinimum == round.succeeded) {
      base = base == 0 || mean < base ? mean : (base + mean) / 2;
    } else if (round.succeeded >= PROBES) {
      base = Math.min(base, mean);
    }
    if (awaitsHandlers ? mean > target() : round.late > TOLERATED_LATE * round.succeeded) {
      size = (int) Math.max(MIN, Math.min(size, round.fitting / Math.max(1, round.late)));
    } else if (round.succeeded == 0 && round.hasLateFailure) {
      size = Math.max(MIN, size / 2);
    } else if (areCallsWaiting && running + round.ended >= size) {
      double fits = Math.min(round.room, size + Math.min(size, GROWTH * round.succeeded));
      size =
          round.succeeded == 0
              ? size + (awaitsHandlers ? size : PROBES)
              : (int) Math.max(size, fits);
    }
    round = new Round(now, running);
  }
}
