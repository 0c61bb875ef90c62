package io.kringle.transport.tcp;

import io.kringle.ring.Id;
import java.util.Optional;

/** Tells each handshake which ring this node belongs to, on the transport's event loop. */
@FunctionalInterface
public interface RingIdSource {

  /** Returns the ring id; empty until the node has a ring. */
  Optional<Id> ringId();

  /** Whether the node is joining, and so requests a dial-back from the nodes that it contacts. */
  default boolean isJoining() {
    return ringId().isEmpty();
  }

  /** Whether that ring is {@link io.kringle.ring.OtherRing#provisional provisional}. */
  default boolean isProvisional() {
    return false;
  }
}
