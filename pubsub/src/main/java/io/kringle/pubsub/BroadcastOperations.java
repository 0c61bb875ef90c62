package io.kringle.pubsub;

import io.kringle.BroadcastReach;
import io.kringle.KringleBroadcasts;
import io.kringle.ring.Bytes;
import io.kringle.ring.Peer;
import io.kringle.ring.Result;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Sends messages to every node of the ring, independently of topics. Methods are called within a
 * step of the node, and each callback runs exactly once, within a step.
 *
 * <p>A node receives a message at most once per run. Messages are not stored, so a node that is
 * disconnected or joins during a broadcast may miss it.
 */
public interface BroadcastOperations {

  /**
   * Sends a message to every node, including this one, along a tree that divides the id space. A
   * stable ring needs one message per node, and as many hops as routing does.
   *
   * @param timeout the maximum wait for delivery reports; positive, at most {@link #MAX_TIMEOUT}
   * @param done receives the reach, or {@code TOO_LARGE}, {@code OVERLOADED} or {@code INVALID}
   */
  void broadcast(Bytes payload, Duration timeout, Consumer<Result<BroadcastReach>> done);

  /**
   * Floods a message, which also works in a damaged ring: each node forwards a new message to all
   * its neighbours. This costs one message per neighbour of each node, and receivers are not
   * counted.
   *
   * @param hops the maximum number of hops; 1 to {@link #MAX_HOPS}
   * @param done receives the number of neighbours sent to, or a failure as for {@link #broadcast}
   */
  void flood(Bytes payload, int hops, Consumer<Result<Integer>> done);

  /** Sets the single listener for the messages that this node receives. */
  void listen(Consumer<Received> listener);

  Duration MAX_TIMEOUT = KringleBroadcasts.MAX_TIMEOUT;

  int MAX_HOPS = KringleBroadcasts.MAX_HOPS;

  /** A received broadcast and the node that sent it. */
  record Received(Peer origin, Bytes payload) {}
}
