package io.kringle.calls;

import io.kringle.replication.ItemCollections;
import io.kringle.ring.Bytes;
import io.kringle.ring.Result;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Deduplicates service requests. The start and the response of each request are stored on a
 * majority, and a repeated request receives the stored response.
 *
 * <p>Methods are called within steps of the node. Each callback runs once, in a later step.
 */
public interface IdempotencyStore {
  /** The kind of the collections that hold the responses of one key. The number is persisted. */
  ItemCollections.Kind KIND = new ItemCollections.Kind(2);

  /** The maximum size of a stored response. For a larger one, only its completion is stored. */
  int MAX_REPLY_BYTES = 256 * 1024;

  /**
   * Handles a request unless it has been handled already.
   *
   * @param key the request's routing key, which determines where the state is stored
   * @param name the idempotency key, unique among the requests with this routing key
   * @param handler receives a callback for its result; not called for a known request. {@code
   *     UNAVAILABLE} and {@code OVERLOADED} mean that nothing was done, and are not stored; nor is
   *     {@code OUTCOME_UNKNOWN} for an idempotent request
   * @param done receives the new or stored response; {@code OUTCOME_UNKNOWN} if the handling node
   *     was lost or the response was too large to store; {@code UNAVAILABLE} if it was not handled
   */
  void once(
      String key,
      String name,
      Memory memory,
      Consumer<Consumer<Result<Bytes>>> handler,
      Consumer<Result<Bytes>> done);

  /**
   * The deduplication policy of a request.
   *
   * @param keep the time for which the response is stored
   * @param isIdempotent whether another node may handle the request if the first is lost
   * @param within the caller's timeout
   */
  record Memory(Duration keep, boolean isIdempotent, Duration within) {}
}
