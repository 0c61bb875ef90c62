package io.kringle.common.io;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes log lines in order on a thread of its own, which ends when it is idle. A line that exceeds
 * the capacity is dropped and counted. Thread-safe.
 *
 * <p>Invariant: no output happens under the lock, so only {@link #flush} can wait for the output.
 */
final class LogQueue {
  static final int MAX_LINES = 8_192;
  static final int MAX_BYTES = 2 << 20;

  /** The output counts as blocked when one line has taken this long. */
  static final Duration BLOCKED = Duration.ofSeconds(2);

  static final Duration DROP_REMEMBERED = Duration.ofMinutes(1);

  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration KEEP_ALIVE = Duration.ofMillis(500);
  private static final String THREAD = "kringle-log";

  private record Line(Runnable write, long bytes, String thread) {}

  private final LongSupplier nanos;

  /** The first line is being written. Guarded by this, like all other fields. */
  private final Deque<Line> lines = new ArrayDeque<>();

  private long bytes;
  private long written;
  private long dropped;
  private long droppedAt;

  /** When the first line became the first. */
  private long firstSince;

  private boolean hasWriter;

  LogQueue(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Queues the output of a line, which keeps {@code size} bytes of heap until it has run. */
  synchronized void add(long size, Runnable write) {
    if (lines.size() == MAX_LINES || bytes + size > MAX_BYTES) {
      drop();
      return;
    }
    if (lines.isEmpty()) {
      firstSince = nanos.getAsLong();
    }
    lines.add(new Line(write, size, Thread.currentThread().getName()));
    bytes += size;
    if (!hasWriter) {
      Thread writer = new Thread(null, this::writeAll, THREAD, 0, false);
      writer.setDaemon(true);
      writer.start();
      hasWriter = true;
    }
    notifyAll();
  }

  private synchronized void drop() {
    dropped++;
    droppedAt = nanos.getAsLong();
  }

  // Justification for catching everything: a failing appender must not end the log.
  @SuppressWarnings("IllegalCatch")
  private void writeAll() {
    for (Line line = next(); line != null; line = next()) {
      // Backends take the name of a line's thread from the current thread.
      Thread.currentThread().setName(line.thread());
      try {
        line.write().run();
      } catch (Throwable unwritable) {
        drop();
      }
      Thread.currentThread().setName(THREAD);
      removeFirst();
    }
  }

  private synchronized @Nullable Line next() {
    if (lines.isEmpty()) {
      await(KEEP_ALIVE.toNanos());
    }
    hasWriter = !lines.isEmpty();
    return lines.peek();
  }

  private synchronized void removeFirst() {
    bytes -= lines.remove().bytes();
    written++;
    firstSince = nanos.getAsLong();
    notifyAll();
  }

  /** Waits for the lines queued so far, unless the output is blocked or stays too slow. */
  synchronized void flush() {
    long target = written + lines.size();
    long deadline = nanos.getAsLong() + FLUSH_TIMEOUT.toNanos();
    while (written < target) {
      long now = nanos.getAsLong();
      long left = Math.min(deadline - now, firstSince + BLOCKED.toNanos() - now);
      if (left <= 0) {
        return;
      }
      if (!await(left)) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  /** Returns false if the thread was interrupted. */
  private synchronized boolean await(long timeoutNanos) {
    try {
      TimeUnit.NANOSECONDS.timedWait(this, timeoutNanos);
      return true;
    } catch (InterruptedException interrupted) {
      return false;
    }
  }

  synchronized long dropped() {
    return dropped;
  }

  /** Describes an output that is blocked, or that has recently lost lines. */
  synchronized Optional<String> trouble() {
    long now = nanos.getAsLong();
    if (!lines.isEmpty() && now - firstSince >= BLOCKED.toNanos()) {
      return Optional.of(
          "the log has accepted no line for %d s, and %d lines were dropped"
              .formatted(TimeUnit.NANOSECONDS.toSeconds(now - firstSince), dropped));
    }
    return dropped > 0 && now - droppedAt < DROP_REMEMBERED.toNanos()
        ? Optional.of("the log was too slow, and %d lines were dropped".formatted(dropped))
        : Optional.empty();
  }
}
