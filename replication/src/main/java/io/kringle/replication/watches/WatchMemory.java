package io.kringle.replication.watches;

import io.kringle.replication.Watch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.IntSupplier;

/**
 * Bounds the bytes of the changes that wait for the listeners of all watches of a node. A watch
 * drops a reply that does not fit, and polls again when memory has been reserved for it.
 *
 * <p>Invariant: the total exceeds the limit only by a sole reply, or by one small reply per watch.
 */
final class WatchMemory {
  /** An idle watch always takes such a reply, so slow listeners cannot stop ordinary watches. */
  private static final int SMALL_BYTES = 16 << 10;

  /** With many watches, a small reply is smaller, so that one for each stays within this. */
  private static final int ALL_SMALL_BYTES = 16 << 20;

  /** Watches may read ahead of their listeners within this fraction of the limit. */
  private static final int READ_AHEAD_DIVISOR = 4;

  private record Waiter(Watch watch, long bytes, Runnable reserved) {}

  private final long limit;
  private final IntSupplier watches;
  private final Deque<Waiter> waiters = new ArrayDeque<>();
  private long total;

  WatchMemory(long limit, IntSupplier watches) {
    this.watches = watches;
    this.limit = limit;
  }

  /** Returns whether a watch whose listener is behind may take a further reply. */
  boolean fitsAhead(long bytes) {
    return bytes == 0 || total + bytes <= limit / READ_AHEAD_DIVISOR;
  }

  /** Returns whether an idle watch may take a reply in place of its reservation, if it has one. */
  boolean fits(long bytes, long reserved) {
    int small = Math.min(SMALL_BYTES, ALL_SMALL_BYTES / Math.max(1, watches.getAsInt()));
    return bytes <= Math.max(small, reserved)
        || ((reserved > 0 || waiters.isEmpty()) && hasRoom(bytes, total - reserved));
  }

  private boolean hasRoom(long bytes, long taken) {
    return taken == 0 || taken + bytes <= limit;
  }

  void take(long bytes) {
    total += bytes;
  }

  /** Takes the bytes after those of all earlier waiters, and then runs the callback. */
  void reserve(Watch watch, long bytes, Runnable reserved) {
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
  void withdraw(Watch watch) {
    waiters.removeIf(waiter -> waiter.watch().equals(watch));
  }
}
