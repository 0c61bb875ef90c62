package io.kringle.cli.load;

import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the rows of a bulk load by state, and lists the refused ones. Thread-safe. */
public final class LoadCounts {
  private static final int MAX_REFUSALS = 1_000;

  private final Queue<Refusal> refusals = new ConcurrentLinkedQueue<>();
  final AtomicLong read = new AtomicLong();
  final AtomicLong stored = new AtomicLong();
  final AtomicLong refused = new AtomicLong();
  final AtomicLong retried = new AtomicLong();

  /** The stored rows that did not exist before. */
  final AtomicLong created = new AtomicLong();

  /** A row that was not stored. */
  record Refusal(long line, String reason) {}

  void refuse(long line, String reason) {
    if (refused.incrementAndGet() <= MAX_REFUSALS) {
      refusals.add(new Refusal(line, reason));
    }
  }

  /** Returns the first {@value #MAX_REFUSALS} refused rows, sorted by line. */
  public List<Refusal> refusals() {
    return refusals.stream().sorted(Comparator.comparingLong(Refusal::line)).toList();
  }

  public long stored() {
    return stored.get();
  }

  public long refused() {
    return refused.get();
  }

  /** Returns the fraction of the rows read so far that are stored or refused. */
  double fraction() {
    return (double) (stored() + refused()) / Math.max(1, read.get());
  }
}
