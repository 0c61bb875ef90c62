package io.kringle.node.spi;

import io.kringle.KringleException;
import io.kringle.UnfinishedException;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.spi.ClientFailureException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/** Translates internal failures into exceptions of the Java API. */
public final class ApiFailures {
  /** Two descriptions fit into the 1 000 characters that a failure may have on the wire. */
  private static final int MAX_DESCRIPTION_LENGTH = 450;

  /** Causes may form a cycle. */
  private static final int MAX_CAUSES = 100;

  private ApiFailures() {}

  /** Translates the failure of a protocol layer. */
  public static KringleException of(Failure failure) {
    return new KringleException(kind(failure), failure.message());
  }

  /** Translates a failure that an exception of the application has caused. */
  static KringleException of(Failure failure, Throwable cause) {
    return new KringleException(kind(failure), failure.message(), cause);
  }

  /** Returns the exception with which a stage of the Java API has failed. */
  public static KringleException of(Throwable thrown) {
    Throwable cause = cause(thrown);
    return cause instanceof KringleException failure
        ? failure
        : new KringleException(
            KringleException.Kind.OUTCOME_UNKNOWN, String.valueOf(cause.getMessage()), cause);
  }

  /** Translates the rejection of an argument. */
  public static KringleException invalid(IllegalArgumentException rejection) {
    return new KringleException(
        KringleException.Kind.INVALID, String.valueOf(rejection.getMessage()), rejection);
  }

  private static KringleException.Kind kind(Failure failure) {
    return KringleException.Kind.valueOf(failure.kind().name());
  }

  /**
   * Corrects the result of a call during which a client has replaced its access token. A denial,
   * also of an item in the list of a batch, becomes an unknown outcome: the earlier token may have
   * permitted an attempt whose response was lost.
   */
  // Justification: a failure has no value, so the list keeps the type of its items.
  @SuppressWarnings("unchecked")
  static <T> Result<T> afterTokenChange(Result<T> result) {
    if (result instanceof Result.Ok<T> ok
        && ok.value() instanceof List<?> items
        && items.stream().anyMatch(Result.Failed.class::isInstance)) {
      return Result.ok((T) items.stream().map(item -> afterTokenChange((Result<?>) item)).toList());
    }
    return result
        .denial()
        .map(denial -> "the client's credentials changed during the call, and " + denial.message())
        .map(reason -> Result.<T>failed(Failure.Kind.OUTCOME_UNKNOWN, reason))
        .orElse(result);
  }

  /** Removes the wrappers that dependent stages and futures put around an exception. */
  public static Throwable cause(Throwable thrown) {
    Throwable cause = thrown;
    for (int i = 0; i < MAX_CAUSES && isWrapper(cause) && cause.getCause() != null; i++) {
      cause = cause.getCause();
    }
    return cause;
  }

  private static boolean isWrapper(Throwable thrown) {
    return thrown instanceof CompletionException || thrown instanceof ExecutionException;
  }

  /** Returns the innermost cause, or the exception itself if it has none. */
  public static Throwable rootCause(Throwable thrown) {
    return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
        .limit(MAX_CAUSES)
        .reduce(thrown, (outer, inner) -> inner);
  }

  /** Returns whether an exception only carries the outcome of work that a handler has passed on. */
  public static boolean isRelayed(Throwable thrown) {
    Throwable cause = cause(thrown);
    return cause instanceof UnfinishedException || cause instanceof ClientFailureException;
  }

  /** Returns the exception by which a handler reports work without an outcome, if it is one. */
  public static Optional<UnfinishedException> unfinished(Throwable thrown) {
    return cause(thrown) instanceof UnfinishedException unfinished
        ? Optional.of(unfinished)
        : Optional.empty();
  }

  /** Describes a failure of application code: class and message, and those of its root cause. */
  public static String reason(Throwable thrown) {
    Throwable cause = cause(thrown);
    if (isRelayed(cause)) {
      return String.valueOf(cause.getMessage());
    }
    Throwable root = rootCause(cause);
    return cause.getCause() == null
        ? describe(cause)
        : describe(cause) + "; caused by " + describe(root);
  }

  private static String describe(Throwable exception) {
    String text = text(exception);
    return text.length() <= MAX_DESCRIPTION_LENGTH
        ? text
        : text.substring(0, MAX_DESCRIPTION_LENGTH) + "...";
  }

  // Justification for the broad catch: the application may override getMessage or toString.
  @SuppressWarnings("IllegalCatch")
  private static String text(Throwable exception) {
    try {
      return String.valueOf(exception.toString());
    } catch (RuntimeException | StackOverflowError unprintable) {
      return exception.getClass().getName()
          + " (its message threw "
          + unprintable.getClass().getName()
          + ")";
    }
  }

  /** Creates the exception of a node that cannot start or continue. The message is one line. */
  public static KringleException cannotStart(String message) {
    return new KringleException(KringleException.Kind.CANNOT_START, message);
  }

  /** Creates the same exception for an unexpected failure. */
  public static KringleException cannotStart(Throwable cause) {
    String message =
        cause instanceof NoClassDefFoundError
            ? "cannot load a class (%s): unpack the installation again, or check the dependencies"
                .formatted(cause.getMessage())
            : String.valueOf(cause.getMessage());
    return cannotStart(message, cause);
  }

  /** Creates the same exception with a cause. */
  public static KringleException cannotStart(String message, Throwable cause) {
    return new KringleException(KringleException.Kind.CANNOT_START, message, cause);
  }
}
