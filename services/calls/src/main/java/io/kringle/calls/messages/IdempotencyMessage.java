package io.kringle.calls.messages;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Added;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownFields;

/**
 * The messages between nodes that detect duplicate service requests. The node that handles a
 * request sends them to the leader for its key. A message may arrive several times, and at several
 * leaders.
 */
public sealed interface IdempotencyMessage extends Message {
  /**
   * Asks for permission to handle a request. Waits while another node handles it.
   *
   * @param token a random token; only the response with the stored token counts
   * @param isIdempotent whether the request may be handled again if its node is lost
   * @param keepMillis the time for which the request is stored if no response follows
   */
  record Begin(
      String request, long token, boolean isIdempotent, long keepMillis, @Added long fingerprint)
      implements IdempotencyMessage, LeaderRequest<Verdict> {}

  /** Repeats a {@link Begin} while the handler runs. */
  record Heartbeat(Begin begin) implements IdempotencyMessage, LeaderRequest<Verdict> {}

  /** The response to all requests. */
  sealed interface Verdict extends IdempotencyMessage {}

  /** Permits the sender to handle the request. */
  record Granted() implements Verdict {}

  /** Reports that the handling node was lost; the request may have taken effect. */
  record HandlerLost() implements Verdict {}

  /**
   * Stores the result of a request.
   *
   * @param keepMillis the time for which the result is stored, counted from now
   * @param isWithdrawn whether the node gives up the request, so that it may be handled again
   */
  record Complete(
      String request, long token, Response response, long keepMillis, boolean isWithdrawn)
      implements IdempotencyMessage, LeaderRequest<Verdict> {}

  /** The stored result of a request. */
  record Completed(Response response) implements Verdict {}

  /** A {@link ServiceResponse} if {@code isOk}, otherwise the kind and reason of a failure. */
  record Response(boolean isOk, Bytes answer, Failure.Kind kind, String reason, String errorCode) {}

  /**
   * The stored state of a request.
   *
   * @param token the token of the node that handles or handled it
   * @param until the expiry time, by the arc's clock
   * @param isWithdrawn whether it ended without a response, and is free for another token
   * @param time when it began or ended, by the arc's clock
   */
  record RequestRecord(
      long token,
      boolean isOver,
      long until,
      boolean isWithdrawn,
      long time,
      @Added long fingerprint,
      UnknownFields unknown)
      implements IdempotencyMessage {}

  /** A stored response. It is separate because all {@link RequestRecord}s are loaded together. */
  record ResponseRecord(Response response) implements IdempotencyMessage {}
}
