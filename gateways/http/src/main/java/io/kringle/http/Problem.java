package io.kringle.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.KringleException;
import io.kringle.http.server.Response;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * An error as a problem document (RFC 9457).
 *
 * @param status of HTTP
 * @param type {@code urn:kringle:} and the kind of a {@link KringleException}; {@code about:blank}
 *     for all other errors
 * @param detail one line for a person
 */
record Problem(int status, String type, String detail) {
  private static final String CONTENT_TYPE = "application/problem+json";

  static Problem of(int status, String detail) {
    return new Problem(status, "about:blank", detail);
  }

  // Justification for the broad catch: an error of one request is answered, and must not end the
  // connection.
  /** What an attempt to answer returns; a stage that fails if it throws. */
  @SuppressWarnings("IllegalCatch")
  static CompletionStage<Response> caught(Supplier<CompletionStage<Response>> attempt) {
    try {
      return attempt.get();
    } catch (RuntimeException thrown) {
      return CompletableFuture.failedFuture(thrown);
    }
  }

  /** The answer when a stage of the Java API has failed. */
  static Response response(Throwable thrown) {
    Throwable cause = cause(thrown);
    if (cause instanceof Refusal refusal) {
      return refusal.response();
    }
    if (cause instanceof KringleException failure) {
      return of(failure).responseTo(failure);
    }
    return of(500, "internal error: " + cause.getClass().getSimpleName()).response();
  }

  /** What a stage has failed with, which may come wrapped. */
  static Throwable cause(Throwable thrown) {
    return thrown instanceof CompletionException && thrown.getCause() != null
        ? thrown.getCause()
        : thrown;
  }

  static Problem of(KringleException failure) {
    String type = "urn:kringle:" + failure.kind().name().toLowerCase(Locale.ROOT).replace('_', '-');
    return new Problem(status(failure.kind()), type, String.valueOf(failure.getMessage()));
  }

  private static int status(KringleException.Kind kind) {
    return switch (kind) {
      case INVALID -> 400;
      case NO_ACCEPTOR, NO_SERVICE -> 404;
      case TOO_LARGE -> 413;
      case REFUSED -> 502;
      // Not 503, whose Retry-After would have a client publish or charge a second time.
      case TIMEOUT, OUTCOME_UNKNOWN -> 504;
      case UNAVAILABLE, OVERLOADED, RETRIES_EXHAUSTED, CLOSED, CANNOT_START -> 503;
    };
  }

  /**
   * A stage like another one, but a refusal is 409: the state of things is in the way, and not a
   * mistake of a handler.
   */
  static <T> CompletionStage<T> conflicting(CompletionStage<T> stage) {
    return stage.exceptionallyCompose(
        thrown -> {
          Throwable cause = cause(thrown);
          boolean isRefused =
              cause instanceof KringleException failure
                  && failure.kind() == KringleException.Kind.REFUSED;
          return CompletableFuture.failedFuture(
              isRefused ? new Refusal(409, String.valueOf(cause.getMessage())) : cause);
        });
  }

  /** The answer, with the time to come back that a failure names, rounded up to seconds. */
  Response responseTo(KringleException failure) {
    return response(
        failure.retryAfter().map(time -> time.minusNanos(1).toSeconds() + 1).orElse(1L));
  }

  Response response() {
    return response(1);
  }

  /**
   * The answer.
   *
   * @param retryAfter when the client may try again, in seconds, if the status says that it may
   */
  private Response response(long retryAfter) {
    ObjectNode json = Json.object();
    json.put("type", type)
        .put("title", HttpResponseStatus.valueOf(status).reasonPhrase())
        .put("status", status)
        .put("detail", detail);
    Response response = Response.of(status, CONTENT_TYPE, Json.bytes(json));
    return status == 503 || status == 429
        ? response.header("Retry-After", String.valueOf(retryAfter))
        : response;
  }

  /** Ends the handling of a request with a problem as its answer. */
  static final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Response response;

    private Refusal(String detail, Response response) {
      super(detail, null, false, false);
      this.response = response;
    }

    Refusal(int status, String detail) {
      this(detail, Problem.of(status, detail).response());
    }

    /** A refusal of a client that may try again after a time. */
    static Refusal until(int status, String detail, Duration pause) {
      return new Refusal(detail, Problem.of(status, detail).response(pause.toSeconds() + 1));
    }

    /** A refusal whose answer has a header besides. */
    Refusal(int status, String detail, String header, String value) {
      this(status, detail);
      response.header(header, value);
    }

    Response response() {
      return response;
    }
  }
}
