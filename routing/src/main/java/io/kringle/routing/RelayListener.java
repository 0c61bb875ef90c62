package io.kringle.routing;

import io.kringle.ring.Message;
import io.kringle.ring.Peer;

/** Receives the messages and failures that other nodes relay. Called within a step. */
public interface RelayListener {
  /** Handles a message of a member that other members have relayed. */
  void received(Peer origin, Message message);

  /** Reports that the last member on the route cannot reach a peer. Messages may be lost. */
  void unreachable(Peer peer, String reason);
}
