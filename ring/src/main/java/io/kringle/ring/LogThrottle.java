package io.kringle.ring;

import java.time.Duration;
import java.util.function.Consumer;

/** Limits log lines that untrusted input can cause to one per interval. Not thread-safe. */
public final class LogThrottle {
  private final long intervalNanos;
  private final Consumer<String> out;
  private boolean hasLogged;
  private long loggedAt;
  private long suppressed;

  /**
   * Creates a throttle that passes its first line.
   *
   * @param interval the minimum time between two lines
   * @param out receives the lines that pass
   */
  public LogThrottle(Duration interval, Consumer<String> out) {
    this.intervalNanos = interval.toNanos();
    this.out = out;
  }

  /**
   * Passes or drops a line. The next line that passes ends with the number of dropped ones.
   *
   * @param nowNanos the time of a monotonic clock
   */
  public void log(long nowNanos, String line) {
    if (hasLogged && nowNanos - loggedAt < intervalNanos) {
      suppressed++;
      return;
    }
    out.accept(suppressed == 0 ? line : line + " (" + suppressed + " similar lines suppressed)");
    hasLogged = true;
    loggedAt = nowNanos;
    suppressed = 0;
  }
}
