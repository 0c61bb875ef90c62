package io.kringle.transport.tcp;

import org.jspecify.annotations.Nullable;

/**
 * Limits the total size of a transport's send queues. Unpinned peers share half of the budget, so
 * that they cannot starve leaves and members of common arcs. Clients have a separate budget of half
 * the size.
 *
 * <p>Invariant: 0 ≤ {@code queued} ≤ {@code max}.
 */
final class SendBudget {
  private final long max;
  private long queued;
  private @Nullable SendBudget clients;

  SendBudget(long max) {
    this.max = max;
  }

  SendBudget ofClients() {
    if (clients == null) {
      clients = new SendBudget(max / 2);
    }
    return clients;
  }

  boolean hasCapacity(long bytes, boolean getsHalf) {
    return queued + bytes <= (getsHalf ? max / 2 : max);
  }

  void take(long bytes) {
    queued += bytes;
  }

  void giveBack(long bytes) {
    queued -= bytes;
  }

  /** Returns the queued bytes, including those for clients. */
  long queued() {
    return queued + (clients == null ? 0 : clients.queued);
  }
}
