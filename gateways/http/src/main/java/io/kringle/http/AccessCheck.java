package io.kringle.http;

import static io.kringle.http.route.ProblemException.badRequest;

import io.kringle.auth.Authenticator;
import io.kringle.auth.Authenticator.Verdict;
import io.kringle.auth.Grant;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.Responses;
import io.kringle.http.route.Route;
import io.kringle.http.server.Response;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Authenticates and authorizes requests. A token is accepted only as {@code Authorization: Bearer}
 * (RFC 6750, section 2.1), because URLs end up in logs.
 */
final class AccessCheck {
  private static final String HEADER = "Authorization";
  private static final String SCHEME = "Bearer ";

  private final Optional<Authenticator> authenticator;

  /** The authenticator is empty if the node requires no tokens. */
  AccessCheck(Optional<Authenticator> authenticator) {
    this.authenticator = authenticator;
  }

  /**
   * Calls the handler if the caller is authorized. Otherwise fails with 400 or 401 for an invalid
   * token, 403 for missing permissions, 429 after too many invalid tokens, or 503 if the token
   * cannot be verified.
   */
  CompletionStage<Response> admit(
      Route route, Request request, Function<Request, CompletionStage<Response>> handler) {
    if (authenticator.isEmpty() || route.permission().isAnonymous()) {
      Grant caller = authenticator.isEmpty() ? Grant.OPEN : Grant.NOTHING;
      return enter(route, request.withCaller(caller), handler);
    }
    CompletableFuture<Grant> caller = caller(authenticator.get(), request).toCompletableFuture();
    if (caller.isDone()) {
      return caller.thenCompose(
          known -> revocable(known, enter(route, request.withCaller(known), handler)));
    }
    request.body().hold();
    return caller
        .handleAsync(
            (known, rejection) -> {
              CompletionStage<Response> result =
                  rejection == null
                      ? revocable(known, enter(route, request.withCaller(known), handler))
                      : CompletableFuture.failedFuture(rejection);
              request.body().release();
              return result;
            },
            request.thread())
        .thenCompose(Function.identity());
  }

  private static CompletionStage<Grant> caller(Authenticator authenticator, Request request) {
    List<String> values = request.http().headers().getAll(HEADER);
    if (values.size() > 1) {
      throw badRequest("a request must have at most one " + HEADER + " header");
    }
    if (values.isEmpty() || !values.get(0).regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
      throw unauthorized("this request requires a token: " + HEADER + ": Bearer TOKEN");
    }
    return authenticator
        .authenticate(values.get(0).substring(SCHEME.length()).strip(), request.from())
        .handle(
            (verdict, failure) -> {
              if (failure != null) {
                throw new ProblemException(
                    503,
                    "cannot verify the token, because the nodes that store it are unavailable;"
                        + " retry later, or use this node's own token, from the file admin-token in"
                        + " its data directory");
              }
              return granted(verdict);
            });
  }

  private static Grant granted(Verdict verdict) {
    if (verdict instanceof Verdict.Accepted admitted) {
      return admitted.grant();
    } else if (verdict instanceof Verdict.Throttled throttled) {
      throw new ProblemException(429, "too many invalid tokens from this address")
          .retryAfter(throttled.retryAfter());
    }
    throw unauthorized(((Verdict.Rejected) verdict).reason());
  }

  private static ProblemException unauthorized(String reason) {
    return new ProblemException(401, reason).header("WWW-Authenticate", "Bearer");
  }

  private static CompletionStage<Response> enter(
      Route route, Request request, Function<Request, CompletionStage<Response>> handler) {
    CompletionStage<Response> result =
        Responses.catching(
            () -> {
              route.permission().check(request, route.path());
              return handler.apply(request);
            });
    return AuditLog.concerns(route)
        ? result
            .exceptionally(Responses::failure)
            .thenApply(response -> AuditLog.record(route, request, response))
        : result;
  }

  /** Ends a streamed response when its token expires or is revoked. */
  private CompletionStage<Response> revocable(Grant caller, CompletionStage<Response> result) {
    return result.thenApply(
        response ->
            response.streamed(
                stream ->
                    new RevocableStream(
                        stream, () -> authenticator.orElseThrow().isStillValid(caller))));
  }
}
