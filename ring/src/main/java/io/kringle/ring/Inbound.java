package io.kringle.ring;

/** Receives a node's incoming messages and other network events, one call at a time. */
public interface Inbound extends NetworkEvents {

  /**
   * Handles a message from a peer whose handshake showed that it is in this ring, or is joining.
   */
  void received(Peer from, Message message);

  /** Reports that either side rejected a connection. The reason may be the remote side's text. */
  default void connectionRejected(String remote, String reason) {}
}
