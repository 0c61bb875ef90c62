package io.kringle.routing.secure;

/** Selects whether routing believes what peers report about other nodes, or verifies it. */
public enum Trust {
  /** All nodes belong to one operator. Messages take the shortest path, without verification. */
  EVERY_NODE,

  /**
   * Some nodes may drop messages, or forward them to colluders. The origin searches for the owner
   * ({@link OwnerSearch}) and then sends directly, which costs many extra messages. Messages with a
   * forward hook are not protected.
   */
  NO_NODE
}
