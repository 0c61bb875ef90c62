package io.kringle.ring.tcp;

import io.kringle.ring.Id;
import java.util.Optional;

/** The ring that a node belongs to; asked at each handshake, on the transport's loop. */
@FunctionalInterface
public interface RingIdSource {

  /** The ring, as soon as there is one. */
  Optional<Id> ringId();

  /**
   * Whether the node is joining: the nodes that it contacts then check whether they can reach it at
   * its advertised address.
   */
  default boolean isOnItsWay() {
    return ringId().isEmpty();
  }

  /** Whether that ring is {@link io.kringle.ring.OtherRing#provisional provisional}. */
  default boolean isProvisional() {
    return false;
  }
}
