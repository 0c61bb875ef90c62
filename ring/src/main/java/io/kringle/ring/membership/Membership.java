package io.kringle.ring.membership;

import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.NetworkEvents;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The protocol that connects a node to its ring: {@link Ring} if the node stores data, and
 * otherwise {@link ClientRing}.
 */
public interface Membership extends RingView, NetworkEvents {

  /**
   * Enters a ring for the first time; {@code done} receives the ring id once the node is active.
   */
  void join(List<Endpoint> seeds, Consumer<Result<Id>> done);

  /** Enters the ring of an earlier run. Succeeds even if no other node responds. */
  void resume(Id knownRingId, List<Endpoint> seeds, Consumer<Result<Id>> done);

  /** Stops the protocol; {@code whenDone} runs after the last messages have had time to be sent. */
  void leave(Runnable whenDone);

  /** Returns the id of this node's ring; empty until it is known. */
  Optional<Id> ringId();

  /** Notes a message of any layer, which proves that its sender is alive. */
  default void heard(Peer from) {}

  void received(Peer from, RingMessage message);

  /** Returns the number of peers that are being probed. */
  int probing();

  /** Returns the number of peers that were recently found dead. */
  int failed();

  /** Throws an {@link IllegalStateException} if an invariant is violated. */
  void checkInvariants();
}
