package io.kringle.testkit;

/** A simulated clock that may drift. */
final class Clock {
  private long since;
  private long shown;
  private double rate;

  void drift(long now, double newRate) {
    shown = at(now);
    since = now;
    rate = newRate;
  }

  long at(long now) {
    long passed = now - since;
    return shown + passed + (rate == 0 ? 0 : (long) (rate * passed));
  }

  /** Returns the real time, rounded up, until this clock has advanced by the given amount. */
  long delay(long now, long nanos) {
    if (rate == 0) {
      return nanos;
    }
    long until = at(now) + nanos;
    long delay = (long) (nanos / (1 + rate));
    while (at(now + delay) < until) {
      delay++;
    }
    return delay;
  }
}
