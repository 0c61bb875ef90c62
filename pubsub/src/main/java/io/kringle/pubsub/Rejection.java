package io.kringle.pubsub;

import io.kringle.NonRetryableException;
import io.kringle.common.LostWork;
import io.kringle.node.spi.ApiFailures;

/**
 * Why a member of a group has not handled a message.
 *
 * @param reason empty if the member does not say
 */
public record Rejection(Kind kind, String reason) {
  public static final Rejection NONE = failed("");

  /** What becomes of the message. */
  public enum Kind {
    /** It is retried. */
    FAILED,
    /** It becomes a dead letter. */
    FINAL,
    /** The program that had it was lost; see {@link LostWork}. */
    LOST,
    /** It goes back without using up an attempt. */
    DECLINED
  }

  public static Rejection failed(String reason) {
    return new Rejection(Kind.FAILED, reason);
  }

  /** Returns the meaning of what a handler has thrown. */
  public static Rejection of(Throwable thrown) {
    Kind kind =
        ApiFailures.cause(thrown) instanceof NonRetryableException
            ? Kind.FINAL
            : ApiFailures.unfinished(thrown)
                .map(work -> work.hasStarted() ? Kind.LOST : Kind.DECLINED)
                .orElse(Kind.FAILED);
    return new Rejection(kind, ApiFailures.reason(thrown));
  }
}
