package io.kringle;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends ordered messages and requests to another node of the ring, addressed by its id. Both nodes
 * may be members or clients, and may be behind a NAT. Messages are encrypted end to end, and each
 * side has proved its id.
 *
 * <pre>{@code
 * node.peers().onMessage(message -> System.out.println(message.sender() + ": " + message.text()));
 *
 * String friend = "5d41402abc4b2a76b9719d911017c592ae2f1c0b";
 * try (PeerChannel channel = node.peers().connect(friend).await()) {
 *   channel.send("hello").await();
 * }
 * }</pre>
 *
 * <p>Handlers may block. They receive the messages and requests of one channel one at a time, in
 * the order of sending; different channels are handled concurrently. All methods are thread-safe. A
 * malformed id fails with {@code INVALID}.
 */
public interface KringlePeers {
  /** The maximum size of a message, request or response in bytes: 900 KiB. */
  int MAX_MESSAGE_BYTES = 900 << 10;

  /**
   * Opens a channel to a node. The node's remembered addresses are tried before the ring is asked.
   *
   * @param id the {@linkplain Kringle#id id} of another node
   * @return the channel. Fails with {@code UNAVAILABLE} if the node is unknown or offline, or has
   *     not proved its id, after {@code kringle.peers.connect-timeout} (default: 10 s); and with
   *     {@code OVERLOADED} if the node accepts no more channels
   */
  KringleFuture<PeerChannel> connect(String id);

  /**
   * Registers the handler of incoming messages. A message is acknowledged when the handler returns,
   * so a slow handler slows the sender down.
   *
   * @throws IllegalStateException if this node already has a message handler
   */
  Registration onMessage(Consumer<PeerMessage> handler);

  /**
   * Registers the handler of incoming requests, which returns the response.
   *
   * @throws IllegalStateException if this node already has a request handler
   */
  Registration onRequest(Function<PeerMessage, byte[]> handler);

  /**
   * Keeps the addresses of a node in the data directory until {@link #forget} is called, and stays
   * connected to it, so that the two nodes find each other without the ring. The node may be
   * offline; its addresses are recorded at the next contact.
   *
   * @return completes when the entry is stored. Fails with {@code OVERLOADED} if {@code
   *     kringle.peers.max-remembered} nodes are already remembered in this way
   */
  KringleFuture<Void> remember(String id);

  /**
   * Removes a node from the remembered peers. Open channels are not affected, and frequent contact
   * makes this node remember the peer again.
   *
   * @return whether the node was remembered
   */
  KringleFuture<Boolean> forget(String id);

  /** Returns the nodes that this node is connected to or remembers, ordered by id. */
  KringleFuture<List<PeerInfo>> list();
}
