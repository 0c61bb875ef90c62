package io.kringle.routing;

import io.kringle.common.Result;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Sends messages to the node that owns an id. The interface follows the common API for structured
 * overlays (Dabek et al. 2003). Called within a step of the node; callbacks come in a step of the
 * node, exactly once.
 */
public interface Routing {

  /** Sends a one-way message to the owner of {@code key}, at most once. */
  void route(Id key, Message message);

  /** Sends a message to one peer, without an acknowledgement. Its handler must not reply. */
  void tell(Peer peer, SentOnce message);

  /**
   * Sends a request to the owner of {@code key}, and retries until {@link AskOptions#timeout}. All
   * attempts share one request id, so an unchanged owner handles the request once.
   *
   * @param done receives the reply, the remote failure, or {@code TIMEOUT}, {@code NO_SERVICE},
   *     {@code TOO_LARGE} or {@code OVERLOADED}
   */
  void ask(Id key, Message request, AskOptions options, Consumer<Result<Message>> done);

  /**
   * Sends a request to one peer. A lost connection fails it immediately with {@code UNAVAILABLE}.
   */
  void ask(Peer peer, Message request, AskOptions options, Consumer<Result<Message>> done);

  /** Returns the measured or reported round-trip time to a peer in nanoseconds, if it is known. */
  OptionalLong roundTripNanos(Id peer);

  /** Returns all peers in the routing table, row by row. Some may be dead. */
  List<Peer> contacts();

  /**
   * Registers the handler for messages that arrive at their destination: the {@code deliver}
   * upcall.
   *
   * @throws IllegalStateException if the type already has a handler
   */
  <M extends Message> void onDeliver(Class<M> type, DeliveryHandler<M> handler);

  /**
   * Registers a hook that runs at every node on a message's path, including the first and the last:
   * the {@code forward} upcall.
   *
   * @throws IllegalStateException if the type already has a hook
   */
  <M extends Message> void onForward(Class<M> type, ForwardHook<M> hook);
}
