package io.kringle.auth;

import io.kringle.common.BoundedMap;
import io.kringle.common.io.ClientNetwork;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Throttles network addresses that present many invalid access tokens. Nobody guesses 32 random
 * bytes; the limit protects the ring from lookups and the log from noise. Thread-safe.
 */
final class AuthFailureLimiter {
  /** After this many failures in a window, the address must wait until the window ends. */
  static final int MAX_FAILURES = 10;

  static final Duration WINDOW = Duration.ofMinutes(1);

  /** Beyond this number, the oldest address is evicted. */
  static final int MAX_ADDRESSES = 4_096;

  private final LongSupplier nanos;

  /** Guarded by this. */
  private final BoundedMap<ClientNetwork, Period> windows = new BoundedMap<>(MAX_ADDRESSES);

  private record Period(long begin, int count) {}

  AuthFailureLimiter(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Returns how long an address must wait; empty if it is not throttled. */
  synchronized Optional<Duration> retryAfter(InetAddress from) {
    return windows
        .find(ClientNetwork.of(from))
        .filter(window -> window.count() >= MAX_FAILURES)
        .map(window -> WINDOW.minusNanos(nanos.getAsLong() - window.begin()))
        .filter(left -> !left.isNegative() && !left.isZero());
  }

  synchronized void count(InetAddress from) {
    long now = nanos.getAsLong();
    ClientNetwork network = ClientNetwork.of(from);
    Period window = windows.get(network);
    if (window == null || now - window.begin() >= WINDOW.toNanos()) {
      windows.putNewest(network, new Period(now, 1));
    } else {
      windows.put(network, new Period(window.begin(), window.count() + 1));
    }
  }
}
