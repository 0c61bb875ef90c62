package io.kringle;

import java.time.Duration;

/**
 * Request-response services. A request names a service and a key, and goes to the node that owns
 * the key. Unless that node has a handler, it passes the request to a member or client that has one
 * (a host), chosen by rendezvous hashing of the key.
 *
 * <pre>{@code
 * KringleService<String, String> shout = node.services().service("shout", String.class, String.class);
 * shout.handle(text -> text.toUpperCase(Locale.ROOT));
 * String loud = shout.call("any key", "hey", CallOptions.timeout(Duration.ofSeconds(1))).await();
 * }</pre>
 *
 * <p>All methods are thread-safe and return immediately. A stage fails with a {@link
 * KringleException} of one of these kinds:
 *
 * <ul>
 *   <li>{@code TIMEOUT}: no response arrived in time. The service may have handled the request.
 *   <li>{@code NO_SERVICE}: no member or client has hosted the service for three seconds.
 *   <li>{@code SERVICE_ERROR}: the handler reported an expected error, a {@link ServiceException}.
 *   <li>{@code REFUSED}: the handler threw another exception, or its stage failed. The message
 *       names the exception's class and root cause. If the handler ran in this JVM, {@code
 *       getCause()} returns the exception.
 *   <li>{@code OVERLOADED}: the request could not have finished in time, or the owner or this node
 *       has too many requests in flight.
 *   <li>{@code UNAVAILABLE}: the owner is stopping, and no other node can take over.
 *   <li>{@code OUTCOME_UNKNOWN}: the owner failed, or this node closed, during the call. The
 *       service may have handled the request.
 *   <li>{@code CLOSED}: this node is closed or is closing. No handler has run.
 * </ul>
 *
 * <p>No handler starts after the timeout of a call has passed. Cancelling the future of a call
 * withdraws its request, unless the handler has started.
 *
 * <p><b>Delivery guarantee.</b> A request is handled once unless the owner crashes or loses the
 * host, even if the request is resent or another node becomes the owner in the meantime. If the
 * owner crashes before it responds, the next owner handles the request again, and the caller
 * receives one response. If an effect must not happen twice, the service has to detect duplicates,
 * for example by an identifier in the request or by a conditional write.
 */
public interface KringleServices {

  /**
   * Returns a view whose handlers run on the node's event loop. Such handlers must not block, and
   * should return within microseconds.
   */
  KringleServices onLoop();

  /**
   * Returns the service with the given name, which can be called or be given a handler on this
   * node.
   *
   * @param request the type of the requests
   * @param answer the type of the responses
   */
  <Q, A> KringleService<Q, A> service(String name, Class<Q> request, Class<A> answer);

  /** Returns the service with the given name, whose requests and responses are raw bytes. */
  default KringleService<byte[], byte[]> service(String name) {
    return service(name, byte[].class, byte[].class);
  }

  /**
   * Sends a request to the node that owns an id, whichever node that is now. The id of a stopped
   * member belongs to its neighbour; to address a specific node, use {@link #askMember}.
   *
   * @param id 40 hexadecimal digits
   * @param timeout the maximum time to wait for the response; positive
   * @return the response of the service
   */
  KringleFuture<byte[]> askId(String id, String service, byte[] request, Duration timeout);

  /**
   * Sends a request to one member. No other node handles it, even if that member is overloaded.
   *
   * @param id the member's id, as 40 hexadecimal digits
   * @param timeout the maximum time to wait for the response; positive
   * @return the response of the service. Fails with {@code UNAVAILABLE} if the member is stopping
   *     or known not to run, and with {@code OUTCOME_UNKNOWN} if it may have received the request
   *     before it stopped
   */
  KringleFuture<byte[]> askMember(String id, String service, byte[] request, Duration timeout);
}
