package io.kringle.http.route;

import io.kringle.KringleException;
import io.kringle.ServiceException;
import io.kringle.http.model.HttpJson;
import io.kringle.http.model.JsonBytes;
import io.kringle.http.model.ProblemJson;
import io.kringle.http.model.ServiceErrorJson;
import io.kringle.http.server.Response;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Creates the HTTP responses that many request handlers share. */
public final class Responses {
  private Responses() {}

  public static Response json(int status, Object document) {
    return Response.of(status, ContentType.JSON, HttpJson.write(document));
  }

  public static CompletionStage<Response> ok(CompletionStage<?> document) {
    return document.thenApply(value -> json(200, value));
  }

  public static <T> CompletionStage<Response> okOr404(
      CompletionStage<Optional<T>> document, String detail) {
    return document.thenApply(
        found -> found.map(value -> json(200, value)).orElseGet(() -> problem(404, detail)));
  }

  public static CompletionStage<Response> noContent(CompletionStage<?> stage) {
    return stage.thenApply(done -> Response.of(204));
  }

  public static CompletionStage<Response> noContentOr404(
      CompletionStage<Boolean> found, String detail) {
    return found.thenApply(isFound -> isFound ? Response.of(204) : problem(404, detail));
  }

  public static Response problem(int status, String detail) {
    return new ProblemException(status, detail).response();
  }

  /** Returns 200 with bytes whose content type is guessed. */
  public static Response bytes(byte[] body) {
    return Response.of(200, ContentType.guess(body), body);
  }

  // Justification for the broad catch: the failure of one request must not close the connection.
  /** Calls a handler, and turns an exception into a failed stage. */
  @SuppressWarnings("IllegalCatch")
  public static CompletionStage<Response> catching(Supplier<CompletionStage<Response>> handler) {
    try {
      return handler.get();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  public static Response failure(Throwable thrown) {
    return ProblemException.of(thrown).response();
  }

  /**
   * Like {@link #failure}, for a call of the application's handler. An expected error keeps its
   * code and body. An overloaded handler is 429 and not 503, because this node may be idle.
   */
  public static Response callFailure(Throwable thrown) {
    if (ProblemException.unwrap(thrown) instanceof ServiceException error) {
      ProblemJson problem = ProblemException.of(error).json();
      ServiceErrorJson json =
          new ServiceErrorJson(problem, error.code(), JsonBytes.of(error.body(byte[].class)));
      return Response.of(problem.status(), ContentType.PROBLEM, HttpJson.write(json));
    }
    return ProblemException.unwrap(thrown) instanceof KringleException failure
            && failure.kind() == KringleException.Kind.OVERLOADED
        ? new ProblemException(429, failure).response()
        : failure(thrown);
  }
}
