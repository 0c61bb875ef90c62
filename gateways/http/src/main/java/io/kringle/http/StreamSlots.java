package io.kringle.http;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds how many event streams are open, of topics and watches together, and how much memory their
 * queued events take. The server accepts as many connections and some more, see {@link
 * ServerLimits}. A client that gets no slot has its connection closed, since a probe may need it.
 * Thread-safe.
 */
final class StreamSlots {
  /** The largest queue of one client, however few there are. */
  private static final int MAX_BYTES = 4 << 20;

  /** A slot gets this part of the free memory, so that the first clients leave some to others. */
  private static final int PART = 16;

  private final int max;
  private final long allBytes;
  private final AtomicInteger taken = new AtomicInteger();
  private final AtomicLong takenBytes = new AtomicLong();

  /**
   * Free slots.
   *
   * @param allBytes the memory for queued events; up to twice as much if all slots are taken
   */
  StreamSlots(int max, long allBytes) {
    this.max = max;
    this.allBytes = allBytes;
  }

  /** Takes a slot; a refusal, 503, if none is free. */
  Slot take() {
    if (taken.incrementAndGet() > max) {
      taken.decrementAndGet();
      throw new Problem.Refusal(
          503, max + " event streams are open already", "Connection", "close");
    }
    long left = Math.max(0, allBytes - takenBytes.get());
    long min = Math.max(1, allBytes / max);
    int bytes = (int) Math.min(MAX_BYTES, Math.max(min, left / PART));
    takenBytes.addAndGet(bytes);
    return new Slot(bytes);
  }

  /** The right to one open stream. */
  final class Slot {
    private final int bytes;
    private final AtomicBoolean isReleased = new AtomicBoolean();

    private Slot(int bytes) {
      this.bytes = bytes;
    }

    /** How many bytes of events may wait for the client, unless one message alone is larger. */
    int bytes() {
      return bytes;
    }

    /** Frees the slot. A second call does nothing. */
    void release() {
      if (isReleased.compareAndSet(false, true)) {
        taken.decrementAndGet();
        takenBytes.addAndGet(-bytes);
      }
    }
  }
}
