package io.kringle.transport.tcp;

import io.kringle.common.access.Grant;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Gives features TCP connections of their own to other nodes of the ring, for bulk data that must
 * not delay the ring's messages. A side connection uses the node's port, encryption and admission.
 * After the handshake, its channel moves to the feature's event loop and carries the feature's own
 * bytes, so the feature must detect a silent or stalled peer itself.
 *
 * <p>A side connection is closed when the peer's certificate expires or is revoked, and when the
 * node restarts or stops. Registrations outlive restarts. Thread-safe.
 */
public final class SideConnections {
  private final Map<String, SideProtocol> protocols = new ConcurrentHashMap<>();
  private volatile @Nullable SideLinks links;

  /**
   * Accepts connections of a protocol from now on.
   *
   * @throws IllegalArgumentException if the name is in use
   */
  public void register(SideProtocol protocol) {
    if (protocols.putIfAbsent(protocol.name(), protocol) != null) {
      throw new IllegalArgumentException("duplicate side protocol " + protocol.name());
    }
  }

  /** Refuses further connections of a protocol. The caller closes those that it has. */
  public void unregister(SideProtocol protocol) {
    protocols.remove(protocol.name(), protocol);
  }

  /**
   * Opens a connection to a peer.
   *
   * @param handler is added to the active channel, on the protocol's event loop
   * @return the channel, after the handler was added. Fails with an {@link IOException} that gives
   *     the reason, at the latest after the handshake timeout. May complete on any thread
   */
  public CompletionStage<Channel> dial(SideProtocol protocol, Peer to, ChannelHandler handler) {
    CompletableFuture<Channel> opened = new CompletableFuture<>();
    SideLinks current = links;
    if (current == null) {
      opened.completeExceptionally(new IOException("this node has not started"));
      return opened;
    }
    try {
      current.dial(protocol, to, handler, opened);
    } catch (RejectedExecutionException stopped) {
      opened.completeExceptionally(new IOException("this node has stopped", stopped));
    }
    return opened;
  }

  /** Returns the permissions of the peer of an open side connection, whichever side has dialled. */
  public static Grant grant(Channel channel) {
    return Objects.requireNonNullElse(channel.attr(SideLinks.GRANT).get(), Grant.OPEN);
  }

  /** Returns the id by which peers know this node. Must not be called before the node listens. */
  public Id self() {
    return Objects.requireNonNull(links, "this node has not started").self();
  }

  /** Uses the transport of a new instance of the node. Must be called on its event loop. */
  public void attach(TcpTransport transport) {
    SideLinks next = transport.sideLinks();
    next.serve(protocols);
    links = next;
  }
}
