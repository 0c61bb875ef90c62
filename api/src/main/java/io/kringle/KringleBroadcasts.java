package io.kringle;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * Sends messages to every node of the ring. All methods are thread-safe; threading and failures are
 * as described for {@link KringleStore}.
 *
 * <pre>{@code
 * node.broadcasts().listen(message -> System.out.println("reload, says " + message.origin()));
 * node.broadcasts().broadcast("reload".getBytes(UTF_8), Duration.ofSeconds(5)).await();
 * }</pre>
 *
 * <p>A node receives a broadcast at most once, unless it restarts in between. Broadcasts are not
 * stored, so a node that is disconnected or is just joining may miss one. For reliable delivery,
 * publish to a topic. A client can send broadcasts, but receives none.
 */
public interface KringleBroadcasts {
  /** The maximum timeout of a broadcast. */
  Duration MAX_TIMEOUT = Duration.ofMinutes(5);

  /** The maximum number of hops of a flooded message. */
  int MAX_HOPS = 64;

  /** The maximum number of listeners per node. */
  int MAX_LISTENERS = 1_000;

  /** Returns a view whose listeners run on the node's event loop. Such listeners must not block. */
  KringleBroadcasts onLoop();

  /**
   * Adds a listener for all future broadcasts that reach this node, including the node's own. The
   * listener is called sequentially. Up to 1 024 messages or 4 MiB are buffered for a slow
   * listener; further messages are dropped, counted and logged. Exceptions thrown by the listener
   * are logged.
   *
   * @return a registration that removes the listener when closed
   * @throws IllegalStateException if this node already has {@link #MAX_LISTENERS} listeners
   * @throws KringleException of kind {@code INVALID} if this node is a client
   */
  Registration listen(Consumer<BroadcastMessage> handler);

  /**
   * Sends a message to every node of the ring. In a stable ring, this takes one network message per
   * other node.
   *
   * @param timeout the maximum time to wait for the nodes' delivery reports; positive, at most
   *     {@link #MAX_TIMEOUT}
   * @return the number of nodes that received the message
   */
  KringleFuture<BroadcastReach> broadcast(byte[] payload, Duration timeout);

  /**
   * Sends a message to all neighbours, each of which forwards it to all of its own neighbours.
   * Flooding takes many more network messages than {@link #broadcast}, but also works while the
   * ring is damaged.
   *
   * @param hops the maximum number of hops; 1 to {@link #MAX_HOPS}
   * @return the number of neighbours to which this node sent the message
   */
  KringleFuture<Integer> flood(byte[] payload, int hops);
}
