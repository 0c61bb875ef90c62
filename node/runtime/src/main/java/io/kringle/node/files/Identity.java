package io.kringle.node.files;

import io.kringle.ring.Id;
import java.util.Optional;

/**
 * The identity of a node, which its data directory keeps.
 *
 * @param id the place of the node on the ring
 * @param incarnation a random number, new whenever the node starts without its earlier records
 * @param ringId the id of its ring; empty until the node has first joined or started one
 */
public record Identity(Id id, long incarnation, Optional<Id> ringId) {

  /** Returns the identity of a new member at the same place. */
  public Identity withIncarnation(long newIncarnation) {
    return new Identity(id, newIncarnation, ringId);
  }

  public Identity inRing(Id ring) {
    return new Identity(id, incarnation, Optional.of(ring));
  }
}
