package io.kringle;

import java.time.Duration;
import java.util.Optional;

/**
 * Signals that an operation failed. Every failed stage of this API completes with this exception.
 * Programs should inspect {@link #kind}; the message is meant for people.
 */
public class KringleException extends RuntimeException implements Cloneable {
  private static final long serialVersionUID = 1L;

  private final Kind kind;

  /** Zero if unknown. */
  private final Duration retryAfter;

  /** The category of a failure. */
  public enum Kind {
    /** The node could not start or could not continue. The message gives the reason. */
    CANNOT_START,
    /** No response arrived in time. The remote node may have handled the request. */
    TIMEOUT,
    /** The operation did not take effect and never will. A retry may succeed. */
    UNAVAILABLE,
    /** The operation may have taken effect, or may still do so. A later read shows the outcome. */
    OUTCOME_UNKNOWN,
    /** The remote node or the application's handler rejected the request, or threw an exception. */
    REFUSED,
    /** No process hosts the service or the type of entity with this name. */
    NO_SERVICE,
    /** A value, message or request exceeds the size limit. */
    TOO_LARGE,
    /** An argument is malformed or out of range. */
    INVALID,
    /**
     * Every attempt of an update or a transaction conflicted with another write. Nothing was
     * written.
     */
    RETRIES_EXHAUSTED,
    /** The value to increment is not a 64-bit decimal integer. Nothing was written. */
    NOT_A_NUMBER,
    /** The result of an increment does not fit 64 bits. Nothing was written. */
    OVERFLOW,
    /** No subscriber accepted the anycast. */
    NO_ACCEPTOR,
    /** A queue is full. The operation did not take effect; retry with back-off. */
    OVERLOADED,
    /**
     * The node is closed or is closing, and the operation had no effect. An operation that may have
     * had one when its node closed fails with {@link #OUTCOME_UNKNOWN}.
     */
    CLOSED,
    /** A service reported an expected error. The exception is a {@link ServiceException}. */
    SERVICE_ERROR,
    /** The lease is not held with this token: it has expired, or was released or revoked. */
    NOT_HELD,
    /** The key has seen a newer fencing token than that of the write. Nothing was written. */
    FENCED,
    /** The ring has no blob with this id or name. */
    NOT_FOUND,
    /** Data does not match its hash, or a file changed while it was read. Nothing was stored. */
    CORRUPT,
    /** A disk or a disk quota is full. Nothing was stored. */
    NO_SPACE,
    /** The access token of this client does not permit the operation, which had no effect. */
    PERMISSION_DENIED,
    /**
     * A subscriber cannot get every message. The exception is a {@link MissedMessagesException}.
     */
    MISSED_MESSAGES
  }

  /** Creates an exception with a one-line message that gives the reason. */
  public KringleException(Kind kind, String message) {
    this(kind, Duration.ZERO, message);
  }

  private KringleException(Kind kind, Duration retryAfter, String message) {
    super(message);
    this.retryAfter = retryAfter;
    this.kind = kind;
  }

  /**
   * Creates an exception with a one-line message and a cause. If the cause is a {@code
   * KringleException} of the same kind, its {@link #retryAfter} is inherited.
   */
  public KringleException(Kind kind, String message, Throwable cause) {
    super(message, cause);
    this.kind = kind;
    retryAfter =
        cause instanceof KringleException known && known.kind == kind
            ? known.retryAfter
            : Duration.ZERO;
  }

  /** Creates an {@code OVERLOADED} exception with a positive {@link #retryAfter}. */
  public static KringleException overloaded(String message, Duration retryAfter) {
    return new KringleException(Kind.OVERLOADED, retryAfter, message);
  }

  /**
   * Returns the time to wait before a retry, if a service lacked the capacity that the request
   * {@linkplain KringleService#needs needs}. Returns empty for all other failures.
   */
  public Optional<Duration> retryAfter() {
    return Optional.of(retryAfter).filter(time -> time.compareTo(Duration.ZERO) > 0);
  }

  /** Returns the category of this failure. */
  public Kind kind() {
    return kind;
  }

  /**
   * Returns a copy of this exception with the stack trace of the calling thread. The copy has the
   * same class, message and cause, so several threads can each throw one failure as their own.
   */
  public final KringleException withCurrentStack() {
    try {
      KringleException copy = (KringleException) clone();
      copy.fillInStackTrace();
      return copy;
    } catch (CloneNotSupportedException impossible) {
      throw new AssertionError(impossible);
    }
  }
}
