package io.kringle;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Request-response services. A request names a service and a key, and is handled on the node that
 * owns the key.
 *
 * <p>All methods are thread-safe and return immediately. A stage fails with a {@link
 * KringleException} of one of these kinds:
 *
 * <ul>
 *   <li>{@code TIMEOUT}: no response arrived in time. The service may have handled the request.
 *   <li>{@code NO_SERVICE}: the owner has no service with this name.
 *   <li>{@code REFUSED}: the handler threw an exception, or its stage failed. The message names the
 *       exception's class and root cause. If the handler ran in this JVM, {@code getCause()}
 *       returns the exception.
 *   <li>{@code OVERLOADED}: the owner or this node has too many requests in flight.
 *   <li>{@code UNAVAILABLE}: the owner is stopping, and no other node can take over.
 *   <li>{@code CLOSED}: this node is closed.
 * </ul>
 *
 * <p><b>Delivery guarantee.</b> A request is handled once unless the owner crashes, even if the
 * request is resent or another node becomes the owner in the meantime. If the owner crashes before
 * it responds, the next owner handles the request again, and the caller receives one response. If
 * an effect must not happen twice, the service has to detect duplicates, for example by an
 * identifier in the request or by a conditional write.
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

  /**
   * Adds a service to this node; do so in {@link KringleBuilder#beforeJoin}, or its first requests
   * fail. While too many of its requests are without an answer, the node refuses more with {@code
   * OVERLOADED}; see {@code kringle.handlers.requests} and {@code request-bytes}.
   *
   * @return removes the service when closed
   * @throws IllegalArgumentException if this node has a service of that name
   */
  Registration register(String service, ServiceHandler handler);

  /** Adds a service that computes its answer at once, as {@link #register} does. */
  default Registration registerFunction(String service, UnaryOperator<byte[]> function) {
    return register(service, request -> CompletableFuture.completedFuture(function.apply(request)));
  }

  /**
   * Sends a request to the node that owns a key.
   *
   * @param timeout how long to wait for the answer; positive
   * @return the answer of the service
   */
  CompletionStage<byte[]> ask(String key, String service, byte[] request, Duration timeout);

  /**
   * Sends a request to the node that owns an id. The owner of a node's id is that node, as long as
   * it is up.
   *
   * @param id 40 hexadecimal digits
   * @param timeout how long to wait for the answer; positive
   * @return the answer of the service
   * @throws IllegalArgumentException if the id is malformed
   */
  CompletionStage<byte[]> askId(String id, String service, byte[] request, Duration timeout);
}
