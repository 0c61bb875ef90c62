package io.kringle.node.files;

import io.kringle.ring.Id;
import java.util.Optional;

/**
 * The ids that identify a node and its ring across restarts.
 *
 * @param id the node's position on the ring
 * @param incarnation a random number, new whenever the node starts without its earlier records
 * @param ringId the id of its ring; empty until the node has joined or started one
 */
public record Identity(Id id, long incarnation, Optional<Id> ringId) {

  /** Returns the identity of a new member with the same id. */
  public Identity withIncarnation(long newIncarnation) {
    return new Identity(id, newIncarnation, ringId);
  }

  public Identity inRing(Id ring) {
    return new Identity(id, incarnation, Optional.of(ring));
  }
}
