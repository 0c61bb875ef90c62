package io.kringle.store.http;

import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.Responses.json;
import static io.kringle.http.route.Responses.problem;

import io.kringle.KringleStore;
import io.kringle.Names;
import io.kringle.http.route.IdempotencyKey;
import io.kringle.http.route.Request;
import io.kringle.http.server.Response;
import io.kringle.store.GatewayStore;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Serves the HTTP requests that read or change a key's minimum fencing token, and parses the
 * fencing token of a write.
 */
final class FenceHandlers {
  private FenceHandlers() {}

  /** Returns the store for the writes of a request: guarded, if the request has a token. */
  static KringleStore guardedStore(Request request) {
    return guardedStore(request, new byte[0]);
  }

  /** As above, for a request with a body. */
  static KringleStore guardedStore(Request request, byte[] body) {
    KringleStore store =
        IdempotencyKey.of(request, body)
            .map(key -> request.node().feature(GatewayStore.class).once(key))
            .orElseGet(request.node()::store);
    return token(request).map(store::guardedBy).orElse(store);
  }

  /** Rejects an empty header too: an unset shell variable must not turn fencing off. */
  static Optional<Long> token(Request request) {
    List<String> lines = request.http().headers().getAll(StoreJson.FENCE_HEADER);
    if (lines.isEmpty()) {
      return Optional.empty();
    }
    String text = String.join(", ", lines);
    if (!text.matches("[1-9][0-9]{0,18}") || new BigInteger(text).bitLength() >= Long.SIZE) {
      throw badRequest(
          StoreJson.FENCE_HEADER
              + " must be one fencing token, a positive 64-bit integer, was "
              + Names.abbreviate(text));
    }
    return Optional.of(Long.parseLong(text));
  }

  static CompletionStage<Response> get(Request request, String key) {
    return request.readingValue(() -> read(request, key));
  }

  private static CompletionStage<Response> read(Request request, String key) {
    return request
        .after(request.node().store().get(key))
        .thenApply(entry ->
            entry.fence().isPresent()
                ? json(200, new StoreJson.Fence(key, entry.fence().getAsLong()))
                : problem(404, "'" + key + "' has no fence"));
  }

  static CompletionStage<Response> raise(Request request, String key) {
    long token =
        token(request)
            .orElseThrow(() -> badRequest("the header " + StoreJson.FENCE_HEADER + " is required"));
    return guardedStore(request).raiseFence(key, token).thenApply(done -> Response.of(204));
  }

  static CompletionStage<Response> remove(Request request, String key) {
    return guardedStore(request).removeFence(key).thenApply(done -> Response.of(204));
  }
}
