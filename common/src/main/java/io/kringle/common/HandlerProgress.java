package io.kringle.common;

import java.time.Duration;

/**
 * Tells whether a handler that is alive still finishes work. It is <i>stalled</i> once a piece of
 * work has outlived its timeout, and the handler has finished nothing since that piece began. New
 * work then <i>avoids</i> it if another handler can take the work, except for a probe after each
 * {@link #PROBE_INTERVAL}.
 *
 * <p>Times are nanoseconds of one monotonic clock. Thread-safe: a race can only delay a verdict.
 */
public final class HandlerProgress {
  /** A handler that was stuck on lost work has no other way to show that it has recovered. */
  public static final Duration PROBE_INTERVAL = Duration.ofSeconds(30);

  /** A caller with a short timeout must not drive the work away from a healthy handler. */
  private static final long MIN_TIMEOUT_NANOS = Duration.ofSeconds(3).toNanos();

  private static final long NEVER = Long.MIN_VALUE;

  private volatile long dueAt = NEVER;
  private volatile long offeredAt = NEVER;

  /** Notes that the handler has been given work, which it may not be able to begin. */
  public void offered(long now) {
    offeredAt = now;
  }

  /** Notes that the handler has begun work, which it should finish within a timeout. */
  public void begun(long now, Duration timeout) {
    offeredAt = now;
    long deadline = now + Math.max(MIN_TIMEOUT_NANOS, timeout.toNanos());
    long due = dueAt;
    if (due == NEVER || deadline - due < 0) {
      dueAt = deadline;
    }
  }

  /** Notes a result of the handler, good or bad, or its report of progress. */
  public void finished() {
    dueAt = NEVER;
  }

  /** Notes that work has outlived its timeout, and that nothing has finished since it began. */
  public void stalled(long now) {
    if (dueAt == NEVER) {
      dueAt = now;
    }
  }

  /**
   * Notes that work was cancelled with some of its timeout left, so that no result is due. In the
   * last tenth, that is taken for the timeout itself, which the caller notices first.
   */
  public void cancelled(Duration left, Duration timeout) {
    if (left.compareTo(timeout.dividedBy(10)) > 0) {
      finished();
    }
  }

  /** Returns whether new work should go to another handler, if there is one that is not avoided. */
  public boolean isAvoided(long now) {
    long due = dueAt;
    return due != NEVER
        && now - due >= 0
        && Math.min(now - due, now - offeredAt) < PROBE_INTERVAL.toNanos();
  }
}
