package io.kringle.replication.watches;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Bounds the bytes of the changes that wait for the listeners of all watches of a node. A watch
 * drops a reply that does not fit, and polls again when memory has been reserved for it.
 *
 * <p>Invariant: the total exceeds the limit only by a sole reply, or by one small reply per watch.
 */
final class WatchMemory {
  /** An idle watch always takes such a reply, so slow listeners cannot stop ordinary watches. */
  private static final int SMALL_BYTES = 16 << 10;

  /** Watches may read ahead of their listeners within this fraction of the limit. */
  private static final int READ_AHEAD_DIVISOR = 4;

  private record Waiter(OpenWatch watch, long bytes, Runnable reserved) {}

  private final long limit;
  private final Deque<Waiter> waiters = new ArrayDeque<>();
  private long total;

  WatchMemory(long limit) {
    this.limit = limit;
  }

  /** Returns whether a watch whose listener is behind may take a further reply. */
  boolean fitsAhead(long bytes) {
    return bytes == 0 || total + bytes <= limit / READ_AHEAD_DIVISOR;
  }

  /** Returns whether an idle watch may take a reply in place of its reservation, if it has one. */
  boolean fits(long bytes, long reserved) {
    return bytes <= Math.max(SMALL_BYTES, reserved)
        || ((reserved > 0 || waiters.isEmpty()) && hasRoom(bytes, total - reserved));
  }

  private boolean hasRoom(long bytes, long taken) {
    return taken == 0 || taken + bytes <= limit;
  }

  void take(long bytes) {
    total += bytes;
  }

  /** Takes the bytes after those of all earlier waiters, and then runs the callback. */
  void reserve(OpenWatch watch, long bytes, Runnable reserved) {
    waiters.add(new Waiter(watch, bytes, reserved));
    release(0);
  }

  void release(long bytes) {
    total -= bytes;
    while (!waiters.isEmpty() && hasRoom(waiters.element().bytes(), total)) {
      Waiter next = waiters.remove();
      take(next.bytes());
      next.reserved().run();
    }
  }

  /** Withdraws the reservations that a watch still waits for. */
  void withdraw(OpenWatch watch) {
    waiters.removeIf(waiter -> waiter.watch().equals(watch));
  }
}
