package io.kringle.node.spi.admission;

import io.kringle.ResourceRequest;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;

/**
 * Counts the running and waiting requests of one service, and estimates the waiting time. Times are
 * in nanoseconds. Not thread-safe.
 */
final class ServiceLoad {
  /** The maximum number of waiting requests of a service with needs. */
  private static final int MAX_WAITING = 64;

  /** Its queue holds about this much work, or one request if that takes longer. */
  private static final double DEFAULT_WAIT = Duration.ofMillis(20).toNanos();

  private static final double MIN_RETRY = Duration.ofMillis(1).toNanos();
  private static final long FIRST_TIMEOUT = Duration.ofSeconds(1).toNanos();

  private final Backlog backlog = new Backlog();

  /** The waiting requests that need no resources, and so compete with no other service. */
  final NavigableSet<QueuedRequest> line = QueuedRequest.newLine();

  final AdaptiveLimit limit = new AdaptiveLimit();

  private int threads;
  private boolean isQueue;
  private List<ResourceRequest> needs = List.of();
  private int running;
  private int waiting;

  void joined(List<ResourceRequest> newNeeds) {
    if (isIdle()) {
      backlog.emptied();
      if (newNeeds.isEmpty()) {
        // One slow request of the past must not shorten the queue for the next burst.
        backlog.forget();
      }
    }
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

  void timedOut() {
    backlog.timedOut();
  }

  boolean mayBegin(int maxThreads, long now) {
    return threads < maxThreads && limit.allowsMoreThan(running, now);
  }

  /** Returns the number of running requests, including the new one. */
  int begun() {
    threads++;
    return ++running;
  }

  void threadReleased() {
    threads--;
  }

  void ended(long took) {
    running--;
    backlog.served(took);
  }

  boolean isIdle() {
    return running + waiting == 0;
  }

  /** Returns whether requests of this service hold or await one of the needed resources. */
  boolean competesFor(List<ResourceRequest> others) {
    return !isIdle()
        && needs.stream()
            .anyMatch(need ->
                others.stream().map(ResourceRequest::resource).anyMatch(need.resource()::equals));
  }

  /** Tasks may run for hours, so a request waits only for short ones. */
  boolean isWorthWaitingFor() {
    return !isQueue || timeout() <= FIRST_TIMEOUT;
  }

  /**
   * Returns whether the last request of the queue should be rejected at once. Without needs, the
   * estimate counts only once a request has timed out, so that a burst is not taken for overload.
   *
   * @param within the time that the newest caller has left; 0 if unknown
   */
  boolean isLineTooLong(long within) {
    return needs.isEmpty()
        ? backlog.isTooLong(waiting, running, within)
        : waiting > MAX_WAITING || lastWait() > Math.max(DEFAULT_WAIT, backlog.mean());
  }

  /**
   * Returns whether a delay has left a request too little time. Requests without a notable delay,
   * and those to an idle service, are always tried, so that an outdated mean is corrected.
   */
  boolean isTooLate(long within, long callTimeout) {
    return backlog.isMeasured()
        && running > 0
        && within < Math.min(backlog.mean(), 0.9 * callTimeout);
  }

  /** Returns the longest wait after which a request can still finish in time, with a margin. */
  long maxWait(long within) {
    return backlog.safeWait(within);
  }

  /** Returns the maximum wait behind this service: twice the expected time of a full queue. */
  long timeout() {
    return backlog.isMeasured() || running == 0
        ? (long) (2 * Math.max(DEFAULT_WAIT, backlog.mean()))
        : FIRST_TIMEOUT;
  }

  /** Returns at most half the time that the queue lasts, so retries arrive before it is empty. */
  Duration retryAfter(long within) {
    return Duration.ofNanos(
        (long) Math.max(MIN_RETRY, Math.min(lastWait() / 2, backlog.slack(within) / 8)));
  }

  String describe() {
    return running + " requests are running, which is the concurrency limit of the service";
  }

  private double lastWait() {
    return backlog.expectedWait(waiting, running);
  }
}
