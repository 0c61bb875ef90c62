package io.kringle;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Messages to every node of the ring. All methods may be called from any thread; threads and
 * failures are those of {@link KringleStore}.
 *
 * <p>A node gets a broadcast at most once until it restarts. Broadcasts are not stored: a node that
 * is cut off, or joins at that moment, may miss one. To reach every node for certain, publish to a
 * topic.
 */
public interface KringleBroadcasts {
  /** The largest timeout of a broadcast. */
  Duration MAX_TIMEOUT = Duration.ofMinutes(5);

  /** The largest number of hops of a flooded message. */
  int MAX_HOPS = 64;

  /** The largest number of listeners at a node. */
  int MAX_LISTENERS = 1_000;

  /**
   * Returns these broadcasts with listeners that run on the node's event loop. They must not block.
   */
  KringleBroadcasts onLoop();

  /**
   * Adds a listener for the broadcasts that reach this node from now on, including its own. The
   * listener takes one message after the other. If it is slow, up to 1 024 messages or 4 MiB wait
   * for it; further messages are dropped, counted and logged. An exception of the listener is
   * logged.
   *
   * @return removes the listener when closed
   * @throws IllegalStateException if this node has {@link #MAX_LISTENERS} listeners
   */
  Registration listen(Consumer<BroadcastMessage> handler);

  /**
   * Sends a message to every node of the ring. In a stable ring that takes one message for each
   * other node.
   *
   * @param timeout how long to wait for the reports of the nodes; positive, at most {@link
   *     #MAX_TIMEOUT}
   * @return how many nodes have got the message
   */
  CompletionStage<BroadcastReach> broadcast(byte[] payload, Duration timeout);

  /**
   * Sends a message to all neighbours, each of which passes it on to all of its own. That takes
   * many more messages than {@link #broadcast}, but also works while the ring is damaged.
   *
   * @param hops how often the message is passed on at most; 1 to {@link #MAX_HOPS}
   * @return the number of neighbours to which this node has sent the message
   */
  CompletionStage<Integer> flood(byte[] payload, int hops);
}
