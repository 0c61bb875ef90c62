package io.kringle.http.model;

import io.kringle.KringleException;
import java.util.Optional;

/**
 * The data of the event {@code ended}, with which the node ends a stream.
 *
 * @param reason one line for a person
 * @param reconnect whether to open the stream again, on any node
 * @param type as in a problem document, if a failure has ended the stream for good
 */
public record EndedJson(String reason, boolean reconnect, Optional<String> type) {
  public static final String TYPE = "ended";

  public static final EndedJson NODE_STOPS = new EndedJson("the node is stopping", true);

  public static final EndedJson CLOSED = new EndedJson("the client has closed the stream", false);

  public static final EndedJson TOKEN_INVALID =
      of(
          new KringleException(
              KringleException.Kind.PERMISSION_DENIED, "the token was revoked or has expired"));

  public static final EndedJson TOKEN_UNVERIFIED =
      new EndedJson("the node cannot verify the token, because it cannot reach the ring", true);

  public EndedJson(String reason, boolean reconnect) {
    this(reason, reconnect, Optional.empty());
  }

  /** Returns the end of a stream whose subscription or watch has failed. */
  public static EndedJson of(KringleException failure) {
    boolean isTemporary =
        switch (failure.kind()) {
          case UNAVAILABLE, OVERLOADED, TIMEOUT, OUTCOME_UNKNOWN, CLOSED -> true;
          default -> false;
        };
    Optional<String> type = Optional.of("urn:kringle:" + HttpJson.name(failure.kind()));
    return new EndedJson(
        String.valueOf(failure.getMessage()), isTemporary, isTemporary ? Optional.empty() : type);
  }
}
