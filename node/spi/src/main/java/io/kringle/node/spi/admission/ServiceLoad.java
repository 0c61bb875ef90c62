package io.kringle.node.spi.admission;

import io.kringle.ResourceRequest;
import java.time.Duration;
import java.util.List;

/**
 * Counts the running and waiting requests of one service, and estimates the waiting time. Times are
 * in nanoseconds. Not thread-safe.
 */
final class ServiceLoad {
  /** The maximum number of waiting requests of one service. */
  private static final int MAX_WAITING = 64;

  /** The queue holds about this much work, or one request if that takes longer. */
  private static final double DEFAULT_WAIT = Duration.ofMillis(20).toNanos();

  private static final double MIN_RETRY = Duration.ofMillis(1).toNanos();
  private static final double FIRST_GUESS = Duration.ofMillis(5).toNanos();
  private static final long FIRST_TIMEOUT = Duration.ofSeconds(1).toNanos();
  private static final int WEIGHT = 8;

  /** The mean duration of a request; a guess until the first has finished. */
  private double mean = FIRST_GUESS;

  private boolean isMeasured;
  private boolean isQueue;
  private List<ResourceRequest> needs = List.of();
  private int running;
  private int waiting;

  void joined(List<ResourceRequest> newNeeds) {
    needs = newNeeds;
    waiting++;
  }

  /** Marks this load as that of a task queue. */
  void becomeQueue() {
    isQueue = true;
  }

  void left() {
    waiting--;
  }

  void begun() {
    running++;
  }

  void ended(long took) {
    running--;
    mean += (took - mean) / (isMeasured ? WEIGHT : 1);
    isMeasured = true;
  }

  boolean isIdle() {
    return running + waiting == 0;
  }

  /** Returns whether requests of this service hold or await one of the needed resources. */
  boolean competesFor(List<ResourceRequest> others) {
    return !isIdle()
        && needs.stream()
            .anyMatch(
                need ->
                    others.stream()
                        .map(ResourceRequest::resource)
                        .anyMatch(need.resource()::equals));
  }

  /** Tasks may run for hours, so a request waits only for short ones. */
  boolean isWorthWaitingFor() {
    return !isQueue || timeout() <= FIRST_TIMEOUT;
  }

  boolean isLineTooLong() {
    return waiting > MAX_WAITING || lastWait() > Math.max(DEFAULT_WAIT, mean);
  }

  /** Returns the maximum wait behind this service: twice the expected time of a full queue. */
  long timeout() {
    return isMeasured || running == 0 ? (long) (2 * Math.max(DEFAULT_WAIT, mean)) : FIRST_TIMEOUT;
  }

  /** Returns half the time that the queue needs to drain, so retries arrive before it is empty. */
  Duration retryAfter() {
    return Duration.ofNanos((long) Math.max(MIN_RETRY, lastWait() / 2));
  }

  private double lastWait() {
    return waiting * mean / Math.max(1, running);
  }
}
