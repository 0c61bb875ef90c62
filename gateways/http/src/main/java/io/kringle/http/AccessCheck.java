package io.kringle.http;

import io.kringle.auth.Authenticator;
import io.kringle.auth.Authenticator.Verdict;
import io.kringle.auth.Grant;
import io.kringle.http.server.Response;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Decides which requests get in. Where the node needs tokens, a request shows one as {@code
 * Authorization: Bearer} (RFC 6750, section 2.1), and in no other way: URLs end up in logs.
 */
final class AccessCheck {
  private static final String HEADER = "Authorization";
  private static final String SCHEME = "Bearer ";

  private final Optional<Authenticator> authenticator;

  /**
   * The check of a node.
   *
   * @param authenticator judges tokens; empty if the node needs none
   */
  AccessCheck(Optional<Authenticator> authenticator) {
    this.authenticator = authenticator;
  }

  /**
   * Has a request answered, if its caller may do this. The answer is a refusal otherwise: 400 or
   * 401 for the token, 403 for what it does not allow, 429 after many wrong ones, 503 if the ring
   * cannot say whether the token is valid.
   *
   * @param inside answers the request, which has its caller then
   */
  CompletionStage<Response> admit(
      Route route, Request request, Function<Request, CompletionStage<Response>> inside) {
    if (authenticator.isEmpty() || route.permission().isNothing()) {
      Grant caller = authenticator.isEmpty() ? Grant.OPEN : Grant.NOTHING;
      return enter(route, request.by(caller), inside);
    }
    CompletableFuture<Grant> caller = caller(authenticator.get(), request).toCompletableFuture();
    if (caller.isDone()) {
      return caller.thenCompose(known -> revocable(known, enter(route, request.by(known), inside)));
    }
    request.body().hold();
    return caller
        .handleAsync(
            (known, refusal) -> {
              CompletionStage<Response> answer =
                  refusal == null
                      ? revocable(known, enter(route, request.by(known), inside))
                      : CompletableFuture.failedFuture(refusal);
              request.body().release();
              return answer;
            },
            request.thread())
        .thenCompose(Function.identity());
  }

  private static CompletionStage<Grant> caller(Authenticator authenticator, Request request) {
    List<String> shown = request.http().headers().getAll(HEADER);
    if (shown.size() > 1) {
      throw new Problem.Refusal(400, "a request has one " + HEADER);
    }
    if (shown.isEmpty() || !shown.get(0).regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
      throw unauthorized("this call needs a token: " + HEADER + ": Bearer TOKEN");
    }
    return authenticator
        .authenticate(shown.get(0).substring(SCHEME.length()).strip(), request.from())
        .handle(
            (verdict, failure) -> {
              if (failure != null) {
                throw new Problem.Refusal(
                    503, "the ring cannot say now whether the token is valid; try again");
              }
              return granted(verdict);
            });
  }

  private static Grant granted(Verdict verdict) {
    if (verdict instanceof Verdict.Accepted admitted) {
      return admitted.grant();
    } else if (verdict instanceof Verdict.Throttled many) {
      throw Problem.Refusal.until(
          429, "too many wrong tokens have come from this address", many.retryAfter());
    }
    throw unauthorized(((Verdict.Rejected) verdict).reason());
  }

  private static Problem.Refusal unauthorized(String reason) {
    return new Problem.Refusal(401, reason, "WWW-Authenticate", "Bearer");
  }

  private static CompletionStage<Response> enter(
      Route route, Request request, Function<Request, CompletionStage<Response>> inside) {
    CompletionStage<Response> answer =
        Problem.caught(
            () -> {
              route.permission().check(request, route.path());
              return inside.apply(request);
            });
    return AuditLog.concerns(route)
        ? answer
            .exceptionally(Problem::response)
            .thenApply(response -> AuditLog.record(route, request, response))
        : answer;
  }

  /** Has an event stream end when its token does. */
  private CompletionStage<Response> revocable(Grant caller, CompletionStage<Response> answer) {
    return answer.thenApply(
        response ->
            response.streamed(
                stream ->
                    new RevocableStream(
                        stream, () -> authenticator.orElseThrow().isStillValid(caller))));
  }
}
