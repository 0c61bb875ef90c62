package io.kringle.ring.tcp;

/**
 * Limits the total size of a transport's send queues. Unpinned peers share half of the budget, so
 * that they cannot starve leaves and members of common arcs.
 *
 * <p>Invariant: 0 ≤ {@code queued} ≤ {@code max}.
 */
final class SendBudget {
  private final long max;
  private long queued;

  SendBudget(long max) {
    this.max = max;
  }

  boolean hasCapacity(long bytes, boolean isUnpinned) {
    return queued + bytes <= (isUnpinned ? max / 2 : max);
  }

  void take(long bytes) {
    queued += bytes;
  }

  void giveBack(long bytes) {
    queued -= bytes;
  }

  long queued() {
    return queued;
  }
}
