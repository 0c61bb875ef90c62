package io.kringle.node.spi.admission;

import io.kringle.common.Scheduler;
import io.kringle.common.Timer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Limits the data of a window's calls in progress. The limits of calls adapt only after a round of
 * late ones, and a single round of large values can fill the queues of the ring for seconds. Not
 * thread-safe.
 */
final class WindowBytes {
  static final long MAX = 4 << 20;

  /** Smaller calls are not counted, because even a window of the usual size holds few bytes. */
  static final long SMALL = MAX / WindowSize.MIN;

  /** The assumed size of a response, until one has arrived. */
  static final long FIRST_GUESS = 1 << 20;

  /** A call that outlasts an attempt may be stuck, and must not hold up the others. */
  private static final Duration STUCK = Duration.ofSeconds(1);

  private static final int WEIGHT = 4;

  private final Scheduler scheduler;
  private final Runnable freed;
  private long running;

  /** The mean size of recent responses; negative if none was reported. */
  private long response = -1;

  /** The room that one call has taken. */
  final class Claim {
    private long bytes;
    private final Timer expiry;

    private Claim(long bytes) {
      this.bytes = bytes;
      running += bytes;
      expiry = scheduler.after(STUCK, this::free);
    }

    void release() {
      expiry.cancel();
      free();
    }

    private void free() {
      running -= bytes;
      bytes = 0;
      freed.run();
    }
  }

  WindowBytes(Scheduler scheduler, Runnable freed) {
    this.scheduler = scheduler;
    this.freed = freed;
  }

  /** Whether a call may begin. One that is alone always may. */
  boolean fits(long declared) {
    long bytes = expected(declared);
    return running == 0 || bytes < SMALL || running + bytes <= MAX;
  }

  /** Counts a call that begins; returns null if it is small. */
  @Nullable Claim take(long declared) {
    long bytes = expected(declared);
    return bytes < SMALL ? null : new Claim(bytes);
  }

  void received(long bytes) {
    response = response < 0 ? bytes : response + (bytes - response) / WEIGHT;
  }

  private long expected(long declared) {
    return response < 0 ? declared : response;
  }
}
