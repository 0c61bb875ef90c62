package io.kringle.node;

import io.kringle.KringleException;
import io.kringle.UnfinishedException;
import io.kringle.ring.Failure;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** Translates failures within a node into exceptions of the Java API. */
public final class ApiFailures {
  private ApiFailures() {}

  /** Translates the failure of a protocol layer. */
  static KringleException of(Failure failure) {
    return new KringleException(
        KringleException.Kind.valueOf(failure.kind().name()), failure.message());
  }

  private static Throwable cause(Throwable thrown) {
    return thrown instanceof CompletionException && thrown.getCause() != null
        ? thrown.getCause()
        : thrown;
  }

  /** What a handler says of work without an outcome; empty if it has failed in another way. */
  static Optional<UnfinishedException> unfinished(Throwable thrown) {
    return cause(thrown) instanceof UnfinishedException unfinished
        ? Optional.of(unfinished)
        : Optional.empty();
  }

  /** Why application code has failed: what it says itself, or the kind of its exception. */
  static String why(Throwable thrown) {
    Throwable cause = cause(thrown);
    return cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
  }

  /** Returns the exception with which a stage of the Java API has failed. */
  static KringleException of(Throwable thrown) {
    Throwable cause = cause(thrown);
    return cause instanceof KringleException failure
        ? failure
        : new KringleException(
            KringleException.Kind.OUTCOME_UNKNOWN, String.valueOf(cause.getMessage()), cause);
  }

  /**
   * Makes the exception of a node that cannot start or go on. The message has one line, and names
   * the reason.
   */
  public static KringleException cannotStart(String message) {
    return new KringleException(KringleException.Kind.CANNOT_START, message);
  }

  /** Makes the same exception with a cause. */
  public static KringleException cannotStart(String message, Throwable cause) {
    return new KringleException(KringleException.Kind.CANNOT_START, message, cause);
  }
}
