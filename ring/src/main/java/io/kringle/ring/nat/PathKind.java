package io.kringle.ring.nat;

/** How a connection reaches the other node. */
public enum PathKind {
  /** One side dialled an address of the other. */
  DIRECT,
  /** Both sides dialled at once, through their NATs. */
  PUNCHED,
  /** A member forwards the encrypted bytes. */
  RELAYED
}
