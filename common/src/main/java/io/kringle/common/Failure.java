package io.kringle.common;

/**
 * The reason why an operation failed.
 *
 * @param kind the category, which callers can act on
 * @param message one human-readable line that names the cause
 */
public record Failure(Kind kind, String message) {

  /** The categories of failure that callers tell apart. */
  public enum Kind {
    /** No response arrived in time; the request may or may not have been handled. */
    TIMEOUT,
    /** The request had no effect and may succeed later: no majority, or no owner yet. */
    UNAVAILABLE,
    /** A write was sent, and may or may not have taken effect. */
    OUTCOME_UNKNOWN,
    /** The service rejected the request, or threw an exception. */
    REFUSED,
    /** The owner of the id has no service for this message. */
    NO_SERVICE,
    /** A size limit was exceeded. */
    TOO_LARGE,
    /** The input is malformed or out of range. */
    INVALID,
    /** Every allowed attempt ended in a conflict. */
    RETRIES_EXHAUSTED,
    /** No subscriber accepted an anycast. */
    NO_ACCEPTOR,
    /** A bounded queue is full; the caller should back off. */
    OVERLOADED,
    /** The node is shutting down, and the request had no effect. */
    CLOSED,
    /** A service reported an expected error of the application. */
    SERVICE_ERROR,
    /** The value to increment is not a 64-bit integer. */
    NOT_A_NUMBER,
    /** The result of an increment does not fit 64 bits. */
    OVERFLOW,
    /** The lease is not held with this token: it has expired, or was released or revoked. */
    NOT_HELD,
    /** The key has seen a newer fencing token than that of the write. Nothing was written. */
    FENCED,
    /** The ring has no blob with this id or name. */
    NOT_FOUND,
    /** Data does not match its hash. */
    CORRUPT,
    /** A disk or a quota is full. */
    NO_SPACE,
    /** The access token of the client does not permit the request, which had no effect. */
    PERMISSION_DENIED
  }

  public static Failure of(Kind kind, String message) {
    return new Failure(kind, message);
  }

  @Override
  public String toString() {
    return kind + ": " + message;
  }
}
