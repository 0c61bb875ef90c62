package io.kringle.routing;

import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;

/** Intercepts a routed message at each node on the way to the owner of its key. */
@FunctionalInterface
public interface ForwardHook<M extends Message> {

  /**
   * Decides what happens to a message.
   *
   * @param delivery its route so far
   * @param next the next hop; this node itself if the message has arrived
   */
  Decision forward(Delivery delivery, M message, Peer next);

  /** The action for an intercepted message. */
  sealed interface Decision {
    /** Forwards the message. */
    record Continue() implements Decision {}

    /** Consumes the message. The routing layer sends nothing to its origin. */
    record Stop() implements Decision {}

    /** Routes the message from here to another key. */
    record Redirect(Id key) implements Decision {}

    /** Forwards the message. */
    Decision CONTINUE = new Continue();

    Decision STOP = new Stop();
  }
}
