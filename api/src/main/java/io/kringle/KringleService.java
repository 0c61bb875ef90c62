package io.kringle;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A service with the types of its requests and answers. Both travel as JSON: a type is a record, or
 * a class that Jackson can read and write. {@code byte[]} travels as it is.
 *
 * <p>Nodes may have different versions of a type. A field that a node's type does not have is kept:
 * with the object that was read, if that is passed on as a request, answer, task or message; and in
 * an answer of the same class as its request. A field that is missing is null, or zero.
 *
 * <p>Threads, failures, and how often a request is handled are those of {@link KringleServices}. In
 * addition a call fails with {@code INVALID} if the request does not fit the type of the node that
 * is asked, or its answer that of the caller.
 *
 * @param <Q> the type of requests
 * @param <A> the type of answers
 */
public interface KringleService<Q, A> {
  /** The shortest time for which answers are {@linkplain #deduplicated remembered}. */
  Duration MIN_DEDUPLICATION_WINDOW = Duration.ofSeconds(1);

  /** The longest. */
  Duration MAX_DEDUPLICATION_WINDOW = Duration.ofDays(30);

  /**
   * Answers requests at this node.
   *
   * @param handler may block, unless the service comes from {@link KringleServices#onLoop}. If it
   *     throws, or returns null, the caller gets {@code REFUSED}
   * @return removes the service from this node when closed
   * @throws IllegalArgumentException if this node has a service of that name
   */
  default Registration handle(Function<Q, A> handler) {
    return handle((request, call) -> handler.apply(request));
  }

  /** Answers requests at this node by what is known of each, as {@link #handle(Function)} does. */
  Registration handle(BiFunction<Q, CallContext, A> handler);

  /**
   * Answers requests at this node later on.
   *
   * @param handler as for {@link #handle(Function)}. If its stage fails, the caller gets {@code
   *     REFUSED}
   * @return removes the service from this node when closed
   * @throws IllegalArgumentException if this node has a service of that name
   */
  Registration handleAsync(BiFunction<Q, CallContext, CompletionStage<A>> handler);

  /**
   * The same service, with answers that are remembered: the handlers that it is given from then on
   * handle each request once. A majority of the replicas of its key knows that it has begun, and
   * what was answered, or why it was refused. A call with the same {@linkplain
   * CallOptions#idempotencyKey name}, or the same call sent again, gets that answer, also if every
   * process has ended meanwhile. If a node is lost while it handles a request, calls fail with
   * {@code OUTCOME_UNKNOWN}.
   *
   * <p>Of one key the last 1 000 answers are kept. Of one above 256 KiB only that there was one.
   *
   * @param window how long from when the request came; a second to 30 days
   */
  KringleService<Q, A> deduplicated(Duration window);

  /**
   * The same service for requests that may be handled again: if a node is lost while it handles one
   * that is {@linkplain #deduplicated remembered}, another node does so.
   */
  KringleService<Q, A> idempotent();

  /**
   * The same service for requests that each need something of what a node has ({@code
   * kringle.capacity}): the handlers that it is given from then on handle no more at a time than
   * there is room for. Up to 64 requests wait, for about 20 ms or as long as one takes. More are
   * refused at once, with {@code OVERLOADED} and without being handled; a caller does not ask a
   * node again that has refused, until it may have room: see {@link KringleException#retryAfter}.
   * Needs of one resource are added up.
   */
  KringleService<Q, A> needs(ResourceRequest... needs);

  /**
   * The same service for requests that any node may handle: what the owner of the key has no room
   * for goes on to three other nodes at the most, each of which is asked once. Such further tries
   * are at most a tenth of the first tries; so for a while a caller prefers other nodes to one that
   * has refused.
   */
  KringleService<Q, A> anywhere();

  /**
   * Sends a request to the node that owns a key.
   *
   * @return the answer of the service
   * @throws IllegalArgumentException if Jackson cannot write the request
   */
  CompletionStage<A> call(String key, Q request, CallOptions options);
}
