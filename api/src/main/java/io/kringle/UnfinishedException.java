package io.kringle;

/**
 * Says that a handler has no outcome for a request or a task. It is for handlers that pass their
 * work on, such as to another process. Any other exception of a handler is an outcome.
 */
public final class UnfinishedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean hasStarted;

  private UnfinishedException(String reason, boolean started) {
    super(reason);
    this.hasStarted = started;
  }

  /**
   * The work has not begun, and never will. A caller gets {@code UNAVAILABLE}, which is not
   * remembered. A task costs no attempt and is handed out again at once, so the handler closes its
   * {@link Registration} first.
   */
  public static UnfinishedException notStarted(String reason) {
    return new UnfinishedException(reason, false);
  }

  /**
   * The work may have had its effect. A caller gets {@code OUTCOME_UNKNOWN}, which is remembered
   * unless the service is idempotent. An attempt at a task has failed.
   */
  public static UnfinishedException lost(String reason) {
    return new UnfinishedException(reason, true);
  }

  /** Returns whether the work may have had an effect. */
  public boolean hasStarted() {
    return hasStarted;
  }
}
