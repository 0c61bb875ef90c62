package io.kringle.http;

import static io.kringle.http.route.ProblemException.badRequest;

import io.kringle.auth.AuthFailureLog;
import io.kringle.auth.Authenticator;
import io.kringle.auth.Authenticator.Verdict;
import io.kringle.common.access.Grant;
import io.kringle.http.model.TokenJson;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.Responses;
import io.kringle.http.route.Route;
import io.kringle.http.route.SharedLimit;
import io.kringle.http.server.Permit;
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
  private static final String PROTOCOL = "http";

  private final Optional<Authenticator> authenticator;
  private final AuthFailureLog failures;
  private final SharedLimit requests;

  /** The authenticator is empty if the node requires no tokens. */
  AccessCheck(Optional<Authenticator> authenticator, AuthFailureLog failures, int maxRequests) {
    this.authenticator = authenticator;
    this.failures = failures;
    requests =
        new SharedLimit(
            maxRequests, "connections", maxRequests + " requests are in progress; retry later");
  }

  /** Whether the node requires no tokens. */
  boolean isOpen() {
    return authenticator.isEmpty();
  }

  /**
   * Calls the handler if the caller is authorized. Otherwise fails with 400 or 401 for an invalid
   * token, 403 for missing permissions, 429 after too many invalid tokens, or 503 if the token
   * cannot be verified or has too many requests in progress.
   */
  CompletionStage<Response> admit(
      Route route, Request request, Function<Request, CompletionStage<Response>> handler) {
    if (authenticator.isEmpty() || route.permission().isAnonymous()) {
      Grant caller = authenticator.isEmpty() ? Grant.OPEN : Grant.NOTHING;
      return enter(route, request.withCaller(caller), handler);
    }
    CompletableFuture<Grant> caller = caller(authenticator.get(), request).toCompletableFuture();
    if (caller.isDone()) {
      return caller.thenCompose(known -> enterWithToken(route, request.withCaller(known), handler));
    }
    request.body().hold();
    return caller
        .handleAsync(
            (known, rejection) -> {
              CompletionStage<Response> result =
                  rejection == null
                      ? enterWithToken(route, request.withCaller(known), handler)
                      : CompletableFuture.failedFuture(rejection);
              request.body().release();
              return result;
            },
            request.thread())
        .thenCompose(Function.identity());
  }

  private CompletionStage<Grant> caller(Authenticator authenticator, Request request) {
    List<String> values = request.http().headers().getAll(HEADER);
    if (values.size() > 1) {
      throw badRequest("a request must have at most one " + HEADER + " header");
    }
    if (values.isEmpty() || !values.get(0).regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
      failures.record(PROTOCOL, request.from(), "", Verdict.MISSING);
      throw unauthorized("this request requires a token: " + HEADER + ": Bearer TOKEN");
    }
    String token = values.get(0).substring(SCHEME.length()).strip();
    return authenticator
        .authenticate(token, request.from())
        .handle((verdict, failure) -> {
          if (failure != null) {
            throw new ProblemException(
                    503,
                    "cannot verify the token, because the nodes that store it are unavailable;"
                        + " retry later, or use this node's own token, from the file"
                        + " admin-token in its data directory")
                .header(TokenJson.UNVERIFIED_HEADER, "true");
          }
          return granted(failures.recordIfFailed(PROTOCOL, request.from(), token, verdict));
        });
  }

  private static Grant granted(Verdict verdict) {
    if (verdict instanceof Verdict.Accepted admitted) {
      return admitted.grant();
    } else if (verdict instanceof Verdict.Throttled throttled) {
      throw ProblemException.named(
              429, "invalid-tokens", "too many invalid tokens from this address")
          .retryAfter(throttled.retryAfter());
    }
    String reason = ((Verdict.Rejected) verdict).reason();
    ProblemException rejection = unauthorized(reason);
    throw reason.equals(Verdict.LOST)
        ? rejection.header(TokenJson.UNVERIFIED_HEADER, "true")
        : rejection;
  }

  static ProblemException unauthorized(String reason) {
    return new ProblemException(401, reason).header("WWW-Authenticate", "Bearer");
  }

  private static CompletionStage<Response> enter(
      Route route, Request request, Function<Request, CompletionStage<Response>> handler) {
    CompletionStage<Response> result =
        Responses.catching(() -> {
          route.permission().check(request, route.path());
          return handler.apply(request);
        });
    return route.isAudited()
        ? result
            .exceptionally(Responses::failure)
            .thenApply(response -> AuditLog.record(route, request, response))
        : result;
  }

  /** Counts a request against its token's share, and ends it when the token is no longer valid. */
  private CompletionStage<Response> enterWithToken(
      Route route, Request request, Function<Request, CompletionStage<Response>> handler) {
    Grant caller = request.caller();
    Optional<String> denial = requests.take(caller, 1);
    if (denial.isPresent()) {
      return CompletableFuture.failedFuture(
          new ProblemException(503, denial.get()).header("Connection", "close"));
    }
    request
        .body()
        .require(
            new Permit() {
              @Override
              public String tokenId() {
                return caller.id();
              }

              @Override
              public CompletionStage<Boolean> isValid() {
                return authenticator.orElseThrow().isStillValid(caller);
              }

              @Override
              public void release() {
                requests.release(caller, 1);
              }
            });
    return enter(route, request, handler);
  }
}
