package io.kringle.http.route;

import io.kringle.KringleException;
import io.kringle.http.model.HttpJson;
import io.kringle.http.model.ProblemJson;
import io.kringle.http.server.Response;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Ends a request with an error response, whose body is a problem document (RFC 9457). */
public final class ProblemException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final String type;
  private final transient Map<String, String> headers = new HashMap<>();

  /** Creates a problem without a type; the detail is one line for a person. */
  public ProblemException(int status, String detail) {
    this(status, "about:blank", detail);
  }

  /** Creates the problem for a failure of the Java API; its type is {@code urn:kringle:KIND}. */
  public ProblemException(int status, KringleException failure) {
    this(
        status,
        "urn:kringle:" + HttpJson.name(failure.kind()),
        String.valueOf(failure.getMessage()));
    failure.retryAfter().ifPresent(this::retryAfter);
  }

  private ProblemException(int status, String type, String detail) {
    super(detail, null, false, false);
    this.status = status;
    this.type = type;
    retryAfter(Duration.ofSeconds(1));
  }

  public static ProblemException badRequest(String detail) {
    return new ProblemException(400, detail);
  }

  /** Creates a problem that a program can recognize by the type {@code urn:kringle:NAME}. */
  public static ProblemException named(int status, String name, String detail) {
    return new ProblemException(status, "urn:kringle:" + name, detail);
  }

  /** Rejects a request with 403 if there is a reason to deny it. */
  public static void forbidIf(Optional<String> denial) {
    if (denial.isPresent()) {
      throw new ProblemException(403, denial.get());
    }
  }

  public static ProblemException of(Throwable thrown) {
    Throwable cause = unwrap(thrown);
    if (cause instanceof ProblemException problem) {
      return problem;
    }
    return cause instanceof KringleException failure
        ? new ProblemException(statusOf(failure.kind()), failure)
        : new ProblemException(500, "internal error: " + cause.getClass().getSimpleName());
  }

  public static Throwable unwrap(Throwable thrown) {
    return thrown instanceof CompletionException && thrown.getCause() != null
        ? thrown.getCause()
        : thrown;
  }

  private static int statusOf(KringleException.Kind kind) {
    return switch (kind) {
      case INVALID -> 400;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND, NO_ACCEPTOR, NO_SERVICE -> 404;
      case NOT_A_NUMBER, OVERFLOW, NOT_HELD -> 409;
      case MISSED_MESSAGES -> 410;
      case FENCED -> 412;
      case CORRUPT, SERVICE_ERROR -> 422;
      case NO_SPACE -> 507;
      case TOO_LARGE -> 413;
      case REFUSED -> 502;
      // Not 503, whose Retry-After would make a client repeat an operation that may have happened.
      case TIMEOUT, OUTCOME_UNKNOWN -> 504;
      case UNAVAILABLE, OVERLOADED, RETRIES_EXHAUSTED, CLOSED, CANNOT_START -> 503;
    };
  }

  /** Builds a value from the client's input; turns an {@link IllegalArgumentException} into 400. */
  public static <T> T validated(Supplier<T> builder) {
    try {
      return builder.get();
    } catch (IllegalArgumentException e) {
      throw badRequest(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Reports the failure {@code REFUSED} as 409, for operations that the current state can prevent.
   */
  public static <T> CompletionStage<T> conflicting(CompletionStage<T> stage) {
    return stage.exceptionallyCompose(thrown ->
        CompletableFuture.failedFuture(
            unwrap(thrown) instanceof KringleException failure
                    && failure.kind() == KringleException.Kind.REFUSED
                ? new ProblemException(409, String.valueOf(failure.getMessage()))
                : thrown));
  }

  public ProblemException header(String name, String value) {
    headers.put(name, value);
    return this;
  }

  /** Sets {@code Retry-After}, rounded up to seconds, if the status is 429 or 503. Returns this. */
  public ProblemException retryAfter(Duration delay) {
    return status == 503 || status == 429
        ? header("Retry-After", String.valueOf(delay.minusNanos(1).toSeconds() + 1))
        : this;
  }

  public ProblemJson json() {
    return new ProblemJson(
        type,
        HttpResponseStatus.valueOf(status).reasonPhrase(),
        status,
        String.valueOf(getMessage()));
  }

  public Response response() {
    Response response = Response.of(status, ContentType.PROBLEM, HttpJson.write(json()));
    headers.forEach(response::header);
    return response;
  }
}
