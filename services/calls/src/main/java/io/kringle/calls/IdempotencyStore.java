package io.kringle.calls;

import io.kringle.replication.ItemCollections;
import io.kringle.ring.Bytes;
import io.kringle.ring.Result;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Requests that are handled once, by what a majority remembers of them: that one has begun, and
 * what was answered. A node that brings the same request again gets that answer.
 *
 * <p>Called within steps of the node; callbacks come in a later step, exactly once.
 */
public interface IdempotencyStore {
  /** The kind of the collections that hold the responses of one key. The number is persisted. */
  ItemCollections.Kind KIND = new ItemCollections.Kind(2);

  /** The largest answer that is remembered; of a larger one only that there was one. */
  int MAX_REPLY_BYTES = 256 * 1024;

  /**
   * Handles a request, unless that was done.
   *
   * @param key of the service's request; what is remembered lies with it
   * @param name of the request among those with this key
   * @param memory how long, and what if its node is lost meanwhile
   * @param handler is response what takes the answer, or the failure; not called if the request is
   *     known. {@code UNAVAILABLE} and {@code OVERLOADED} say that nothing was done, and are not
   *     remembered; nor is {@code OUTCOME_UNKNOWN} of an idempotent request
   * @param done what was answered, now or before; {@code OUTCOME_UNKNOWN} if a node was lost while
   *     it handled the request, or the answer is too large to be remembered; {@code UNAVAILABLE} if
   *     it was not handled
   */
  void once(
      String key,
      String name,
      Memory memory,
      Consumer<Consumer<Result<Bytes>>> handler,
      Consumer<Result<Bytes>> done);

  /**
   * How requests are remembered.
   *
   * @param keep after the answer
   * @param isIdempotent whether another node may handle the request too if the first is lost
   * @param within the caller waits so long
   */
  record Memory(Duration keep, boolean isIdempotent, Duration within) {}
}
