package io.kringle.peers.protocol;

import io.kringle.peers.messages.ChannelMessage;
import io.kringle.ring.Id;

/** Gives channels their connections to other nodes, which are named by id alone. */
interface PeerNetwork {
  /**
   * Sends a message over an encrypted connection on which the peer has proved its id.
   *
   * @return false if the peer has not been found yet, or its send queue is full
   */
  boolean send(Id peer, ChannelMessage message);

  /** Tries to connect to a peer, unless it is connected or was tried a moment ago. */
  void dial(Id peer);

  /** Describes why a peer could not be reached. */
  String obstacle(Id peer);

  /** Notes that a message or request was exchanged with a peer. */
  void used(Id peer);
}
