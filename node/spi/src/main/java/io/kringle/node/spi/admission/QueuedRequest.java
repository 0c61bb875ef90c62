package io.kringle.node.spi.admission;

import io.kringle.Registration;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** A request in a queue of the {@link AdmissionController}. Times are in nanoseconds. */
final class QueuedRequest {
  /** Stands for the resource of a request that waits for the concurrency limit of its service. */
  static final String CONCURRENCY = "concurrency";

  private static final Comparator<QueuedRequest> ORDER =
      Comparator.comparingInt((QueuedRequest each) -> each.request.priority())
          .thenComparingLong(each -> each.number);

  final AdmissionController.Request request;
  final ServiceLoad load;
  final NavigableSet<QueuedRequest> line;
  final long since;

  /** The time that the caller had left on arrival; 0 if unknown. */
  final long within;

  /** The whole timeout of the caller. */
  final long callTimeout;

  long timeout = Long.MAX_VALUE;
  Optional<Registration> timer = Optional.empty();

  /** The resource that it waits for. */
  String lacks = CONCURRENCY;

  private final long number;

  QueuedRequest(
      AdmissionController.Request request,
      ServiceLoad load,
      NavigableSet<QueuedRequest> line,
      long number,
      long since) {
    this.request = request;
    this.load = load;
    this.line = line;
    this.number = number;
    this.since = since;
    within = TimeUnit.MILLISECONDS.toNanos(request.withinMillis());
    callTimeout = within + TimeUnit.MILLISECONDS.toNanos(request.delayMillis());
  }

  /** Returns an empty queue, ordered by priority and then by arrival. */
  static NavigableSet<QueuedRequest> newLine() {
    return new TreeSet<>(ORDER);
  }

  boolean isWaiting() {
    return line.contains(this);
  }

  /**
   * Returns whether it has waited too long, although its timer has not fired: the timer is late, or
   * the handler has turned out to be slow.
   */
  boolean isOverdue(long now) {
    return timer.isPresent() && now - since >= Math.min(timeout, load.maxWait(within));
  }
}
