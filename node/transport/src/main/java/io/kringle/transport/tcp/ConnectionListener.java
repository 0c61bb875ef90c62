package io.kringle.transport.tcp;

import io.kringle.common.access.Grant;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.transport.tcp.handshake.Greeting.Hello;
import io.netty.channel.Channel;
import java.util.Optional;
import java.util.function.Consumer;

/** Reports the events of one TCP connection to the transport. Called on the event loop. */
interface ConnectionListener {

  void accepted(Connection connection);

  /**
   * Starts any verification that the peer needs; returns whether the handshake must wait for it.
   * The verification ends with {@link HandshakeHandler#admit} or a refusal.
   */
  boolean beginVerification(Connection connection, Hello hello);

  /** Returns why there is no capacity for an accepted connection, if there is none. */
  Optional<String> refusal(Connection connection, Hello hello);

  /** Gives up an accepted connection that asks for a side protocol; returns its new listener. */
  ConnectionListener divertToSide(Connection connection);

  int dials();

  void opened(Connection connection);

  /** The peer has sent its {@link io.kringle.codec.GoAway}. */
  void goAwayReceived(Connection connection);

  void closed(Connection connection);

  /** Handles any message but a GoAway; {@code bytes} is its encoded size. */
  void received(Peer from, Grant grant, Message message, int bytes);

  /** Finds paths to the peers that cannot be dialled. */
  interface PathFinder {
    /** Opens a connection; {@code failed} runs in a later turn if there is no path. */
    void search(Peer peer, Consumer<String> failed);

    /** Prepares an accepted channel for a preamble. */
    void accepted(Channel channel, Connection connection);

    /** Reports a link's new current connection. */
    void opened(Connection connection);

    void close();
  }
}
