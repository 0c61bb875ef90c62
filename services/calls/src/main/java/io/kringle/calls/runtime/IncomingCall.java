package io.kringle.calls.runtime;

import io.kringle.node.spi.ProtocolStack;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * A service call that this node has accepted, as the owner of its key or as its host.
 *
 * @param sender the node that has sent it here: its caller, or the owner of its key
 * @param deadline in nanoseconds of the clock
 */
record IncomingCall(
    ProtocolStack stack,
    Id key,
    Id caller,
    Id sender,
    CallMessage.ServiceRequest request,
    LongSupplier clock,
    long deadline,
    Answer answer) {
  Duration timeLeft() {
    return Duration.ofNanos(Math.max(0, deadline - clock.getAsLong()));
  }
}
