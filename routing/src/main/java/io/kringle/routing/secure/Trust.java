package io.kringle.routing.secure;

/** Whether a router believes what other nodes say about third ones. */
public enum Trust {
  /**
   * Every node of the ring belongs to one operator. A message takes the shortest way, over nodes
   * that are asked nothing.
   */
  EVERY_NODE,

  /**
   * Some nodes are hostile: they drop messages, or pass them on to accomplices. Before a message
   * leaves, its owner is searched for, and then the message goes straight to it ({@link
   * OwnerSearch}). That takes many messages for each that is sent. What a forward hook has to see
   * on its way is not protected.
   */
  NO_NODE
}
