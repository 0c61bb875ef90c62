package io.kringle.calls;

import io.kringle.ring.Added;
import io.kringle.ring.Bytes;
import io.kringle.ring.Failure;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownFields;

/**
 * What a node that handles requests once says to the leader of their key, and what that answers.
 * Each question may come several times, and to several leaders.
 */
public sealed interface IdempotencyMessage extends Message {
  /**
   * May this node handle a request? Asked again while it does, to show that it lives.
   *
   * @param token drawn for it; the answer counts only with the token that is remembered
   * @param isIdempotent whether the request may be handled again if its node is lost
   * @param keepMillis how long the request is remembered if no answer comes
   */
  record Begin(String request, long token, boolean isIdempotent, long keepMillis)
      implements IdempotencyMessage {}

  /** It may. */
  record Granted() implements IdempotencyMessage {}

  /** Another node is at it. */
  record InProgress() implements IdempotencyMessage {}

  /** Another node was, and is lost; it may have had its effect. */
  record HandlerLost() implements IdempotencyMessage {}

  /**
   * What came of a request.
   *
   * @param keepMillis how long that is remembered from now on
   * @param isWithdrawn whether the node gives the request up, so that it may be handled anew
   */
  record Complete(
      String request,
      long token,
      Response response,
      @Added long keepMillis,
      @Added boolean isWithdrawn)
      implements IdempotencyMessage {}

  /** What came of a request, before or now: it is remembered. */
  record Completed(Response response) implements IdempotencyMessage {}

  /** The leader cannot decide at present, and has done nothing. */
  record Rejected(Failure.Kind kind, String reason) implements IdempotencyMessage {}

  /**
   * An answer, or a failure.
   *
   * @param isOk whether it is an answer
   * @param reason there is none, or it is not remembered
   */
  record Response(boolean isOk, Bytes answer, Failure.Kind kind, String reason) {}

  /**
   * What is remembered of a request.
   *
   * @param token with which it is handled, or was
   * @param until when, by the clock of the arc
   * @param isWithdrawn whether it is over without an answer, and free for any other token
   */
  record RequestRecord(
      long token,
      boolean isOver,
      long until,
      @Added boolean isWithdrawn,
      @Added UnknownFields unknown)
      implements IdempotencyMessage {}

  /** An answer as it is remembered. By itself, as all {@link RequestRecord} are read together. */
  record ResponseRecord(Response response) implements IdempotencyMessage {}
}
