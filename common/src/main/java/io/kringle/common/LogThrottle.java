package io.kringle.common;

import java.time.Duration;
import java.util.function.Consumer;

/** Logs at most one line per interval, so that peers cannot flood the log. Not thread-safe. */
public final class LogThrottle {
  private final long intervalNanos;
  private final Consumer<String> out;
  private boolean hasLogged;
  private long loggedAt;
  private long suppressed;

  /** Creates a throttle that passes at most one line per {@code interval} to {@code out}. */
  public LogThrottle(Duration interval, Consumer<String> out) {
    this.intervalNanos = interval.toNanos();
    this.out = out;
  }

  /** Passes or drops a line. The next line that passes counts the dropped ones. */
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
