package io.kringle.sim.overlay;

import io.kringle.ring.Message;
import java.time.Duration;

/**
 * A test message that a routing simulation sends to the owner of a key.
 *
 * @param number identifies the lookup within its simulation
 */
public record Lookup(int number) implements Message {
  /** The time after which a lookup counts as lost. */
  public static final Duration MAX_DURATION = Duration.ofSeconds(30);

  static final int WIRE_NUMBER = 1_000;

  /** Returns whether a lookup with this latency has arrived in time. */
  public static boolean isInTime(Duration latency) {
    return latency.compareTo(MAX_DURATION) <= 0;
  }
}
