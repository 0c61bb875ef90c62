package io.kringle.ring;

import io.kringle.common.access.Grant;

/** Receives a node's incoming messages and other network events, one call at a time. */
public interface Inbound extends NetworkEvents {

  /**
   * Handles a message from a peer whose handshake showed that it is in this ring, or is joining.
   */
  void received(Peer from, Message message);

  /**
   * Handles a message with the permissions of the connection that has carried it. That connection
   * may have closed since, so {@link Links#grant} must not judge the message.
   */
  default void received(Peer from, Grant grant, Message message) {
    received(from, message);
  }

  /** Reports that either side rejected a connection. The reason may be the remote side's text. */
  default void connectionRejected(String remote, String reason) {}
}
