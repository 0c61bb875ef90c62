package io.kringle.ring;

import io.kringle.common.access.Grant;
import java.util.List;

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

  /**
   * Returns the unsent messages for a member that has declined an {@linkplain Links#connect
   * optional connection}, to be sent another way. That is no evidence against the member.
   */
  default void declined(Peer member, List<Message> unsent) {}

  /** Reports that either side rejected a connection. The reason may be the remote side's text. */
  default void connectionRejected(String remote, String reason) {}
}
