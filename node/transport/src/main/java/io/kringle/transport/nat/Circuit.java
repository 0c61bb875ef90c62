package io.kringle.transport.nat;

import io.kringle.common.RateLimiter;
import io.kringle.ring.Id;
import java.time.Duration;

/**
 * A relay's permission to forward bytes between two nodes that cannot connect directly. Both
 * tickets of a circuit yield the same object. {@link #pauseNanos} is confined to the thread that
 * copies the bytes.
 */
public final class Circuit {
  /** The lifetime of a ticket, and the timeout for the second end to connect. */
  public static final Duration TICKET_LIFETIME = Duration.ofSeconds(5);

  final Id caller;
  final Id target;
  private final RateLimiter rate;

  Circuit(Id caller, Id target, RelayConfig config) {
    this.caller = caller;
    this.target = target;
    this.rate = new RateLimiter(config.rateBytes(), config.rateBytes() / 4);
  }

  /**
   * Accounts for bytes that were read from either end.
   *
   * @param now monotonic time in nanoseconds
   * @return how long to stop reading from that end, or 0
   */
  public long pauseNanos(int bytes, long now) {
    return rate.take(bytes, now);
  }
}
