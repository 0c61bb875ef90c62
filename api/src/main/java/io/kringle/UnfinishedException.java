package io.kringle;

/**
 * Thrown by a handler to report that a request or task has neither succeeded nor failed. It is
 * meant for handlers that delegate their work, for example to another process. Any other exception
 * thrown by a handler counts as an outcome.
 */
public final class UnfinishedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean hasStarted;

  private UnfinishedException(String reason, boolean started) {
    super(reason);
    this.hasStarted = started;
  }

  /**
   * Returns an exception for work that has not started and never will. A service call fails with
   * {@code UNAVAILABLE}, which is not stored for deduplication. A task loses no attempt and is
   * dispatched again immediately, so the handler should close its {@link Registration} first.
   */
  public static UnfinishedException notStarted(String reason) {
    return new UnfinishedException(reason, false);
  }

  /**
   * Returns an exception for work that may have taken effect. It is treated as if its process had
   * died: a task or message is retried, and a service call is repeated once. A deduplicated call
   * fails with {@code OUTCOME_UNKNOWN} instead, unless its service is idempotent.
   */
  public static UnfinishedException lost(String reason) {
    return new UnfinishedException(reason, true);
  }

  /** Returns whether the work may have taken effect. */
  public boolean hasStarted() {
    return hasStarted;
  }
}
