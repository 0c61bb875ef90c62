package io.kringle.blobs.protocol.swarm;

import io.kringle.common.Invariant;
import io.kringle.common.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Limits how many pieces a node transfers at once in one direction, over all blobs. Few concurrent
 * transfers make each piece cross its link quickly, so that the receiver can pass it on sooner.
 *
 * <p>A transfer that takes several times as long as usual is <em>overdue</em>. It continues, but
 * leaves the window, so that slow, dead and hostile peers cannot keep the node's link idle.
 */
final class TransferWindow {
  /** A piece costs one unit for each 128 KiB, so that small pieces cover a round trip too. */
  private static final int UNIT_BYTES = 128 << 10;

  private static final int MAX_COST = 4;
  private static final int OVERDUE_FACTOR = 4;
  private static final long MIN_TIMEOUT_NANOS = Duration.ofMillis(5).toNanos();
  private static final long FIRST_TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long MAX_TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();

  private final SwarmHost host;
  private final int capacity;

  /** The transfers that are not overdue, oldest first. Their costs add up to {@code used}. */
  private final List<Transfer> transfers = new ArrayList<>();

  private int used;

  /** A multiple of the moving average of the transfer time. */
  private long timeoutNanos = FIRST_TIMEOUT_NANOS;

  private boolean measured;
  private Timer timer = Timer.NONE;
  private boolean timerSet;
  private long timerNanos;

  /** One piece on its way over a link, or a slot that has been offered for one. */
  static final class Transfer {
    static final int OFFERED = -1;

    final Runnable onOverdue;
    final int cost;
    final long startNanos;
    int piece;
    boolean arriving;
    boolean overdue;

    private Transfer(int piece, int cost, long startNanos, Runnable onOverdue) {
      this.onOverdue = onOverdue;
      this.piece = piece;
      this.cost = cost;
      this.startNanos = startNanos;
    }
  }

  TransferWindow(SwarmHost host, int capacity) {
    this.host = host;
    this.capacity = capacity;
  }

  static int costOf(int pieceSize) {
    return Math.max(1, Math.min(MAX_COST, pieceSize / UNIT_BYTES));
  }

  /** Returns how many transfers of this cost may start. The last may exceed the capacity. */
  int room(int cost) {
    return Math.max(0, capacity - used + cost - 1) / cost;
  }

  boolean isEmpty() {
    return used == 0;
  }

  Transfer start(int piece, int cost, Runnable onOverdue) {
    Transfer transfer = new Transfer(piece, cost, host.now(), onOverdue);
    transfers.add(transfer);
    used += cost;
    setTimer();
    return transfer;
  }

  /** Removes a transfer that has succeeded, and learns from its duration. */
  void finish(Transfer transfer) {
    long sample = OVERDUE_FACTOR * (host.now() - transfer.startNanos);
    // The cap keeps one very slow peer from hiding the next one.
    long capped = Math.min(sample, OVERDUE_FACTOR * timeoutNanos);
    setTimeout(measured ? timeoutNanos + (capped - timeoutNanos) / 8 : sample);
    measured = true;
    cancel(transfer);
    setTimer();
  }

  void cancel(Transfer transfer) {
    if (transfers.remove(transfer)) {
      used -= transfer.cost;
    }
  }

  void close() {
    timer.cancel();
  }

  private void setTimeout(long nanos) {
    timeoutNanos = Math.max(MIN_TIMEOUT_NANOS, Math.min(MAX_TIMEOUT_NANOS, nanos));
  }

  /** Keeps a timer that is early or slightly late, to avoid setting one for each piece. */
  private void setTimer() {
    if (transfers.isEmpty()) {
      return;
    }
    long dueNanos = transfers.get(0).startNanos + timeoutNanos;
    if (!timerSet || timerNanos - dueNanos > timeoutNanos) {
      timer.cancel();
      timerSet = true;
      timerNanos = dueNanos;
      timer = host.after(Duration.ofNanos(Math.max(0, dueNanos - host.now())), this::expire);
    }
  }

  private void expire() {
    timerSet = false;
    while (!transfers.isEmpty() && host.now() - transfers.get(0).startNanos >= timeoutNanos) {
      Transfer late = transfers.get(0);
      cancel(late);
      late.overdue = true;
      // If this node's own link is the slow one, further transfers would only make it worse.
      setTimeout(timeoutNanos + timeoutNanos / 8);
      late.onOverdue.run();
    }
    setTimer();
  }

  void checkInvariants() {
    Invariant.holds(used < capacity + MAX_COST, "a window exceeds its capacity");
    Invariant.holds(
        transfers.stream().mapToInt(transfer -> transfer.cost).sum() == used,
        "a window has miscounted its transfers");
  }
}
