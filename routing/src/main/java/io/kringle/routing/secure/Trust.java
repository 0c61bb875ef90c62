package io.kringle.routing.secure;

/** Selects whether a router trusts what other nodes report about third nodes. */
public enum Trust {
  /** All nodes belong to one operator. Messages take the shortest path, without verification. */
  EVERY_NODE,

  /**
   * Some nodes are hostile: they drop messages, or pass them on to accomplices. Before a message
   * leaves, its owner is searched for, and then the message goes straight to it ({@link
   * OwnerSearch}). That takes many messages for each that is sent. What a forward hook has to see
   * on its way is not protected.
   */
  NO_NODE
}
