package io.kringle.sim.overlay;

import io.kringle.ring.Message;
import java.time.Duration;

/**
 * Looks for the owner of the key that it is routed to.
 *
 * @param number of this lookup among those of one simulation
 */
public record Lookup(int number) implements Message {
  /** How long a lookup may take; one that takes longer is lost. */
  public static final Duration MAX_DURATION = Duration.ofSeconds(30);

  static final int WIRE_NUMBER = 1_000;
}
