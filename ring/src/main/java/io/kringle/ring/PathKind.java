package io.kringle.ring;

/** The route of a connection: direct, through a punched hole in a NAT, or through a relay. */
public enum PathKind {
  /** One side dialled an address of the other. */
  DIRECT,
  /** Both sides dialled at once, through their NATs. */
  PUNCHED,
  /** A member forwards the encrypted bytes. */
  RELAYED
}
