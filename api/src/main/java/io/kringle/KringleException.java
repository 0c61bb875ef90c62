package io.kringle;

import java.time.Duration;
import java.util.Optional;

/**
 * Why an operation of the Java API failed. Every stage that fails, fails with this exception.
 * {@link #kind} is for programs, the message for people.
 */
public final class KringleException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final Kind kind;

  /** Zero if no time is known. */
  private final Duration retryAfter;

  /** The kinds of failures. */
  public enum Kind {
    /** The node could not start, or could not go on. The message names the reason. */
    CANNOT_START,
    /** No answer came in time. The other node may have handled the request. */
    TIMEOUT,
    /** The operation had no effect, and never will. It may succeed later. */
    UNAVAILABLE,
    /** A write may have taken effect, or may take effect yet. A later read shows which. */
    OUTCOME_UNKNOWN,
    /** The node or the application code that was asked refused, or threw an exception. */
    REFUSED,
    /** The node that owns the key has no service of this name. */
    NO_SERVICE,
    /** A value, a message or a request is larger than the limit. */
    TOO_LARGE,
    /** An argument is malformed or out of range. */
    INVALID,
    /** An update met a conflict in each of its attempts. Nothing was written. */
    RETRIES_EXHAUSTED,
    /** No subscriber accepted the anycast. */
    NO_ACCEPTOR,
    /** A queue is full. The operation had no effect; try again, more slowly. */
    OVERLOADED,
    /** The node is closed, or is being closed. */
    CLOSED
  }

  /** Makes an exception with a message of one line, which names the reason. */
  public KringleException(Kind kind, String message) {
    this(kind, Duration.ZERO, message);
  }

  private KringleException(Kind kind, Duration retryAfter, String message) {
    super(message);
    this.retryAfter = retryAfter;
    this.kind = kind;
  }

  /**
   * Makes an exception with a message of one line, and its cause. If that is an exception of the
   * same kind, its time to come back is kept.
   */
  public KringleException(Kind kind, String message, Throwable cause) {
    super(message, cause);
    this.kind = kind;
    retryAfter =
        cause instanceof KringleException known && known.kind == kind
            ? known.retryAfter
            : Duration.ZERO;
  }

  /** Makes an exception of the kind {@code OVERLOADED}, with a positive time to come back. */
  public static KringleException overloaded(String message, Duration retryAfter) {
    return new KringleException(Kind.OVERLOADED, retryAfter, message);
  }

  /**
   * Returns how long to wait before another try, if a service had no room for what a request
   * {@linkplain KringleService#needs needs}. Empty for other failures.
   */
  public Optional<Duration> retryAfter() {
    return Optional.of(retryAfter).filter(time -> time.compareTo(Duration.ZERO) > 0);
  }

  /** Returns the kind of the failure. */
  public Kind kind() {
    return kind;
  }
}
