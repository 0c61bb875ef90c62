package io.kringle;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A named service with typed requests and responses. The node's {@link KringleCodec} converts both,
 * by default to JSON. A {@code byte[]} is sent unchanged.
 *
 * <pre>{@code
 * record Order(String customer, int items) {}
 * record Quote(long cents) {}
 * KringleService<Order, Quote> quotes = node.services().service("quotes", Order.class, Quote.class);
 * quotes.handle(order -> new Quote(order.items() * 250L));
 * CallOptions options = CallOptions.timeout(Duration.ofSeconds(2));
 * Quote quote = quotes.call("ada", new Order("ada", 3), options).await();
 * }</pre>
 *
 * <p>Nodes may run different versions of a type. A request or response contains only what its class
 * declares. Unknown fields are ignored. Missing fields are null or zero.
 *
 * <p>Threading, failures and delivery guarantees are as described for {@link KringleServices}. In
 * addition, a call fails with {@code INVALID} if the handling node cannot deserialize the request,
 * or the caller cannot deserialize the response.
 *
 * @param <Q> the type of the requests
 * @param <A> the type of the responses
 */
public interface KringleService<Q, A> {
  /**
   * The minimum time for which a {@linkplain #deduplicated deduplicated} service stores responses.
   */
  Duration MIN_DEDUPLICATION_WINDOW = Duration.ofSeconds(1);

  /**
   * The maximum time for which a {@linkplain #deduplicated deduplicated} service stores responses.
   */
  Duration MAX_DEDUPLICATION_WINDOW = Duration.ofDays(30);

  /**
   * Registers the handler of this service on this node, which thereby hosts it for every member
   * that has no handler of its own. A client needs the role {@code work} for the name; without it,
   * its health reports {@link Finding#HOST_REFUSED}.
   *
   * @param handler may block, unless the service was obtained through {@link
   *     KringleServices#onLoop}. It reports an expected error by throwing {@link ServiceException}.
   *     If it throws anything else or returns null, the call fails with {@code REFUSED}
   * @return a registration that removes the service from this node when closed
   * @throws IllegalArgumentException if this node already has a service with this name
   */
  default Registration handle(Function<Q, A> handler) {
    return handle((request, call) -> handler.apply(request));
  }

  /**
   * Registers a handler that also receives each request's metadata. Otherwise like {@link
   * #handle(Function)}.
   */
  Registration handle(BiFunction<Q, CallContext, A> handler);

  /**
   * Registers an asynchronous handler of this service on this node.
   *
   * @param handler as for {@link #handle(Function)}. A failed stage counts like a thrown exception
   * @return a registration that removes the service from this node when closed
   * @throws IllegalArgumentException if this node already has a service with this name
   */
  Registration handleAsync(BiFunction<Q, CallContext, CompletionStage<A>> handler);

  /**
   * Returns a view of this service whose handlers handle each request once. The start of a request,
   * and then its response or the reason for its rejection, are stored on a majority of the replicas
   * of its key. A resent call, or a call with the same {@linkplain CallOptions#idempotencyKey
   * idempotency key}, receives the stored response, even if all nodes have restarted in between. If
   * a node fails while it handles a request, calls fail with {@code OUTCOME_UNKNOWN}.
   *
   * <p>A response is stored for the whole window, however many requests follow. When the store is
   * out of space, new requests fail with {@code UNAVAILABLE}. For a response over 900 KiB, only its
   * completion is stored.
   *
   * @param window the time for which a response is stored, counted from the end of the handler;
   *     from one second to 30 days
   */
  KringleService<Q, A> deduplicated(Duration window);

  /**
   * Returns a view of this service whose requests are safe to handle again. If a node fails while
   * it handles a {@linkplain #deduplicated deduplicated} request, another node handles the request.
   */
  KringleService<Q, A> idempotent();

  /**
   * Returns a view of this service whose handlers reserve the given resources from {@code
   * kringle.capacity} for each request, which limits their concurrency. Amounts of the same
   * resource are added up.
   *
   * <p>Up to 64 requests wait for capacity, for about 20 ms or the duration of one request. Further
   * requests are rejected immediately with {@code OVERLOADED} and are not handled. A caller sends
   * no more requests to a node that has rejected one until the node may have capacity again; see
   * {@link KringleException#retryAfter}.
   */
  KringleService<Q, A> needs(ResourceRequest... needs);

  /**
   * Returns a view of this service whose requests any node may handle. If the owner of the key has
   * no free capacity, the request is tried on up to three other nodes, once each. These retries are
   * limited to a tenth of the first attempts, so a caller temporarily prefers other nodes to a node
   * that has rejected a request.
   */
  KringleService<Q, A> anywhere();

  /**
   * Sends a request to the node that owns a key.
   *
   * @return the response of the service
   */
  KringleFuture<A> call(String key, Q request, CallOptions options);
}
