package io.kringle.http.model;

import io.kringle.KringleException;

/**
 * The data of the event {@code ended}, with which the node ends a stream.
 *
 * @param reason one line for a person
 * @param reconnect whether to open the stream again, on any node
 */
public record EndedJson(String reason, boolean reconnect) {
  public static final String TYPE = "ended";

  public static final EndedJson NODE_STOPS = new EndedJson("the node is stopping", true);

  public static final EndedJson CLOSED = new EndedJson("the client has closed the stream", false);

  public static final EndedJson TOKEN_INVALID =
      new EndedJson("the token was revoked or has expired", false);

  public static final EndedJson TOKEN_UNVERIFIED =
      new EndedJson("the node cannot verify the token, because it cannot reach the ring", true);

  /** Returns the end of a stream whose subscription or watch has failed. */
  public static EndedJson of(KringleException failure) {
    boolean isTemporary =
        switch (failure.kind()) {
          case UNAVAILABLE, OVERLOADED, TIMEOUT, OUTCOME_UNKNOWN, CLOSED -> true;
          default -> false;
        };
    return new EndedJson(String.valueOf(failure.getMessage()), isTemporary);
  }
}
