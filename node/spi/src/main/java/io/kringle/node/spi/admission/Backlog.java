package io.kringle.node.spi.admission;

/**
 * Decides how long requests may wait in one queue, from the time that they take to serve. Services,
 * entities and the calls of the Java API all follow this rule. Times are in nanoseconds, and {@code
 * within} is the time that a caller had left on arrival, or 0 if unknown. Not thread-safe.
 *
 * <p>A request waits for as long as it can still finish in time, so a burst is served. Once one has
 * waited in vain, the queue is overloaded, and rejects at once what it expects to wait long.
 */
public final class Backlog {
  private static final double FIRST_GUESS = 5_000_000;
  private static final int WEIGHT = 8;

  /** The mean duration of a request; a guess until the first has finished. */
  private double mean = FIRST_GUESS;

  /** The mean deviation from {@link #mean}. */
  private double deviation;

  private boolean isMeasured;
  private boolean isOverloaded;

  /** Records the duration of a request, without its wait. */
  public void served(long took) {
    deviation = isMeasured ? deviation + (Math.abs(took - mean) - deviation) / WEIGHT : 0;
    mean += (took - mean) / (isMeasured ? WEIGHT : 1);
    isMeasured = true;
  }

  /** Records that a request has waited in vain. */
  public void timedOut() {
    isOverloaded = true;
  }

  /** Records that nothing waits, which ends an overload. */
  public void emptied() {
    isOverloaded = false;
  }

  /**
   * Returns whether the last of the waiting requests should be rejected at once.
   *
   * @param running the number of requests that are served at a time
   */
  public boolean isTooLong(int waiting, int running, long within) {
    return isOverloaded && expectedWait(waiting, running) > slack(within) / 2;
  }

  /**
   * Returns the wait after which a request must not begin. The margin is small for a burst, and
   * larger under overload. A prompt start is always allowed, so that an outdated mean is corrected.
   */
  public long maxWait(long within) {
    return Math.max(within / 10, isOverloaded ? safeWait(within) : (long) (slack(within) * 0.9));
  }

  /** Returns the longest wait after which a request can finish in time, with a wide margin. */
  long safeWait(long within) {
    return (long) (slack(within) * 3 / 4);
  }

  /** Returns the part of a caller's time that even a slow request does not need. */
  double slack(long within) {
    if (within == 0) {
      return Double.POSITIVE_INFINITY;
    }
    return isMeasured ? Math.max(0, within - mean - 2 * deviation) : within;
  }

  double expectedWait(int waiting, int running) {
    return waiting * mean / Math.max(1, running);
  }

  double mean() {
    return mean;
  }

  boolean isMeasured() {
    return isMeasured;
  }

  /** Lets the next request replace the mean. */
  void forget() {
    isMeasured = false;
  }
}
