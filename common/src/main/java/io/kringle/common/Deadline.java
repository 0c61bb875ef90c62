package io.kringle.common;

/**
 * A cancellable timeout that shares one timer with many others. It belongs to at most one {@link
 * Deadlines}. Not thread-safe.
 */
public abstract class Deadline {
  static final int NO_SLOT = -1;

  /** On the world's clock; only differences are meaningful. */
  long due;

  /** Breaks ties: the deadline that was set first expires first. */
  long order;

  /** The index in the heap. */
  int slot = NO_SLOT;

  protected Deadline() {}

  /** Called once when the deadline is due, possibly in the same step as other deadlines. */
  protected abstract void expire();

  public final boolean isSet() {
    return slot != NO_SLOT;
  }

  final boolean isBefore(Deadline other) {
    long gap = due - other.due;
    return gap != 0 ? gap < 0 : order < other.order;
  }
}
