package io.kringle.node.spi.admission;

import io.kringle.common.Scheduler;
import io.kringle.common.Timer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Limits the data of a window's calls in progress. The limits of calls adapt only after a round of
 * late ones, and a single round of large values can fill the queues of the ring for seconds. So
 * this limit starts low, doubles with each timely round, and falls to what Little's law allows
 * after a late call. Not thread-safe.
 */
final class WindowBytes {
  static final long MAX = 4 << 20;

  /** Smaller calls are not counted, because even a window of the usual size holds few bytes. */
  static final long SMALL = MAX / WindowSize.MIN;

  /** The assumed size of a response, until one has arrived. */
  static final long FIRST_GUESS = 1 << 20;

  private static final long MIN = 1 << 20;
  private static final long MIN_TIMEOUT = Duration.ofSeconds(1).toNanos();
  private static final long MAX_TIMEOUT = 4 * MIN_TIMEOUT;

  private static final int WEIGHT = 4;

  private final Scheduler scheduler;
  private final Runnable freed;
  private long running;
  private long limit = MIN;

  /**
   * The time after which a call may be stuck, and must not hold up the others. It follows their
   * latency, or else a slow ring would get more calls every second.
   */
  private long timeout = MIN_TIMEOUT;

  /** The mean size of recent responses; negative if none was reported. */
  private long response = -1;

  /** The room that one call has taken. */
  final class Claim {
    private final long bytes;
    private boolean isCounted = true;
    private final long ahead = running;
    private final long began = scheduler.now();
    private final Timer expiry;

    private Claim(long bytes) {
      this.bytes = bytes;
      running += bytes;
      expiry = scheduler.after(Duration.ofNanos(timeout), this::expire);
    }

    void release(boolean isOk) {
      expiry.cancel();
      if (isOk) {
        long took = Math.max(1, scheduler.now() - began);
        double fitting = (double) (ahead + bytes) * CongestionLimit.MAX_DELAY / took;
        long next =
            took > CongestionLimit.MAX_DELAY ? Math.min(limit, (long) fitting) : limit + bytes;
        limit = Math.clamp(next, MIN, MAX);
        timeout = Math.clamp(2 * took, MIN_TIMEOUT, MAX_TIMEOUT);
      }
      free();
    }

    private void expire() {
      timeout = Math.min(MAX_TIMEOUT, 2 * timeout);
      free();
    }

    private void free() {
      running -= isCounted ? bytes : 0;
      isCounted = false;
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
    return running == 0 || bytes < SMALL || running + bytes <= limit;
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
