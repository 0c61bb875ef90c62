package io.kringle.transport.tcp;

import io.kringle.ring.Peer;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Describes a feature's {@linkplain SideConnections side connections}: their name, limits and
 * threads.
 *
 * @param name identifies the protocol in the handshake: 1 to 32 lower-case letters, digits and
 *     hyphens
 * @param maxConnections the maximum of dialled and accepted connections together; more are refused
 * @param maxPerPeer the same maximum for one peer
 * @param loop returns the event loop for a new connection, one of {@link TcpTransport#eventLoops};
 *     called on the node's event loop, and not before it is needed
 * @param accept returns the handler of a connection that a peer has dialled; called on that loop.
 *     The channel is already active when the handler is added
 */
public record SideProtocol(
    String name,
    int maxConnections,
    int maxPerPeer,
    Supplier<EventLoop> loop,
    Function<Peer, ChannelHandler> accept) {

  public SideProtocol {
    if (!name.matches("[a-z0-9-]{1,32}") || maxConnections < 1 || maxPerPeer < 1) {
      throw new IllegalArgumentException("invalid name or limits of side protocol " + name);
    }
  }
}
