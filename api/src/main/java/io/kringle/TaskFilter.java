package io.kringle;

/** Selects the tasks that {@link KringleQueue#list} returns. */
public enum TaskFilter {
  /** Tasks without an outcome, ordered by priority, tenant and due time. */
  OPEN,
  /** Tasks that succeeded, were cancelled or expired, as long as their outcomes are retained. */
  ENDED,
  /** Tasks that have no attempts left. */
  DEAD
}
