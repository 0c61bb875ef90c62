package io.kringle.node.spi.admission;

import io.kringle.ResourceRequest;
import java.time.Duration;
import java.util.List;

/**
 * How many requests of one service run and wait at a node, and what wait follows from that. Times
 * are in nanoseconds. Not thread-safe.
 */
final class ServiceLoad {
  /** So many requests of one service wait at the most. */
  private static final int MAX_WAITING = 64;

  /** A line holds work for about as long as this, or as its service takes for one request. */
  private static final double DEFAULT_WAIT = Duration.ofMillis(20).toNanos();

  private static final double MIN_RETRY = Duration.ofMillis(1).toNanos();
  private static final double FIRST_GUESS = Duration.ofMillis(5).toNanos();
  private static final long FIRST_TIMEOUT = Duration.ofSeconds(1).toNanos();
  private static final int WEIGHT = 8;

  /** How long one request takes; a guess until the first has ended. */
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

  /** What runs and waits are the tasks of a queue. */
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

  /** Whether requests of this service have, or wait for, a resource among those needed. */
  boolean competesFor(List<ResourceRequest> others) {
    return !isIdle()
        && needs.stream()
            .anyMatch(
                need ->
                    others.stream()
                        .map(ResourceRequest::resource)
                        .anyMatch(need.resource()::equals));
  }

  /** Tasks may run for hours, and a request waits only for quick ones. */
  boolean isWorthWaitingFor() {
    return !isQueue || timeout() <= FIRST_TIMEOUT;
  }

  boolean isLineTooLong() {
    return waiting > MAX_WAITING || lastWait() > Math.max(DEFAULT_WAIT, mean);
  }

  /** How long a request may wait for those of this service: twice what a full line should take. */
  long timeout() {
    return isMeasured || running == 0 ? (long) (2 * Math.max(DEFAULT_WAIT, mean)) : FIRST_TIMEOUT;
  }

  /** Half of the time that the line needs to become empty: so new requests come before it is. */
  Duration retryAfter() {
    return Duration.ofNanos((long) Math.max(MIN_RETRY, lastWait() / 2));
  }

  private double lastWait() {
    return waiting * mean / Math.max(1, running);
  }
}
