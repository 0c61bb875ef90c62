package io.kringle;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Services: code at each node that answers requests. A request names a key and a service, and goes
 * to the node that owns the key.
 *
 * <p>All methods may be called from any thread, and return at once. A stage fails with a {@link
 * KringleException}:
 *
 * <ul>
 *   <li>{@code TIMEOUT}: no answer came in time. The service may have handled the request.
 *   <li>{@code NO_SERVICE}: the owner has no service of this name.
 *   <li>{@code REFUSED}: the service threw an exception, or its stage failed. The message names the
 *       class and the root cause. If the service ran in this JVM, {@code getCause()} is the
 *       exception.
 *   <li>{@code OVERLOADED}: the owner, or this node, has too many requests under way.
 *   <li>{@code UNAVAILABLE}: the owner is stopping, and no other node takes its place.
 *   <li>{@code CLOSED}: this node is closed.
 * </ul>
 *
 * <p><b>How often a request is handled.</b> Once, as long as the owner does not crash, even if the
 * request is sent again or another node becomes the owner meanwhile. If the owner crashes before it
 * has answered, the next owner handles the request again, and the caller gets one answer. If an
 * effect must not happen twice, the service has to recognise repeated requests: by an identifier in
 * the request, or by a conditional write.
 */
public interface KringleServices {

  /**
   * Returns these services with handlers that run on the node's event loop. They must not block,
   * and should return within microseconds.
   */
  KringleServices onLoop();

  /**
   * Returns a service by its name and its types, to be called, or to be handled at this node.
   *
   * @param request the type of its requests
   * @param answer the type of its answers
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
