package io.kringle.pubsub;

import io.kringle.BroadcastReach;
import io.kringle.KringleBroadcasts;
import io.kringle.ring.Bytes;
import io.kringle.ring.Peer;
import io.kringle.ring.Result;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Messages to every node of the ring, whether it takes part in any topic or not. Called within a
 * step of the node; callbacks come in a step of the node, exactly once.
 *
 * <p>No node hears a message twice in one life. A node that is cut off, or joins while a message
 * spreads, may not hear it at all: nothing is kept, and nothing is told later.
 */
public interface BroadcastOperations {

  /**
   * Sends to every node, this one included: along a tree that divides the id space, with one
   * message for each other node while the ring is stable, and as many hops as an id has digits that
   * tell nodes apart.
   *
   * @param timeout until those that have not reported are not waited for; positive, at most {@link
   *     #MAX_TIMEOUT}
   * @param done how many nodes heard it; or {@code TOO_LARGE}, {@code OVERLOADED}, {@code INVALID}
   */
  void broadcast(Bytes payload, Duration timeout, Consumer<Result<BroadcastReach>> done);

  /**
   * Floods, for rings that are torn: each node that hears the message for the first time passes it
   * on to every neighbour that it knows. It costs as many messages as all nodes have neighbours,
   * and the nodes that heard it are not counted.
   *
   * @param hops how often it is passed on at most; 1 to {@link #MAX_HOPS}
   * @param done to how many neighbours it was sent; or a failure, as of {@link #broadcast}
   */
  void flood(Bytes payload, int hops, Consumer<Result<Integer>> done);

  /** Has every message told that this node hears from now on; one listener. */
  void listen(Consumer<Received> listener);

  /** The most that the timeout of a broadcast may be. */
  Duration MAX_TIMEOUT = KringleBroadcasts.MAX_TIMEOUT;

  /** How often a message is passed on at most. */
  int MAX_HOPS = KringleBroadcasts.MAX_HOPS;

  /**
   * A message that came to all.
   *
   * @param origin the node that sent it to all
   * @param payload what it sent
   */
  record Received(Peer origin, Bytes payload) {}
}
