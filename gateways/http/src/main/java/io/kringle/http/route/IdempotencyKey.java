package io.kringle.http.route;

import static io.kringle.http.route.ProblemException.badRequest;

import io.kringle.common.RequestKey;
import io.kringle.http.model.Parameter;
import io.kringle.http.model.Utf8;
import io.netty.handler.codec.http.HttpMethod;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Reads the header {@code Idempotency-Key} (draft-ietf-httpapi-idempotency-key-header, without
 * quotes).
 */
public final class IdempotencyKey {
  public static final Parameter HEADER = Parameter.text("Idempotency-Key");

  private static final int MAX_LENGTH = 256;

  /** The headers that change what a write does. Others, such as a trace, may differ in a retry. */
  private static final List<String> MEANINGFUL =
      List.of("If-Match", "If-None-Match", "Content-Type", "Kringle-Fence");

  private IdempotencyKey() {}

  /** Rejects the header on a route that would ignore it, whose client would then retry in vain. */
  public static void check(Route route, Request request) {
    if (!route.method().equals(HttpMethod.GET)
        && text(request).isPresent()
        && !route.signature().headers().contains(HEADER)) {
      throw badRequest(
          "this route does not support " + HEADER.name() + "; send it without the header");
    }
  }

  /** Returns the key; rejects a malformed one with 400. */
  public static Optional<String> text(Request request) {
    if (!request.http().headers().contains(HEADER.name())) {
      return Optional.empty();
    }
    List<String> lines = request.http().headers().getAll(HEADER.name());
    // The server decodes headers as ISO 8859-1.
    String key =
        Utf8.decode(lines.get(0).getBytes(StandardCharsets.ISO_8859_1))
            .orElseThrow(() -> badRequest(HEADER.name() + " is not UTF-8"));
    if (lines.size() > 1 || key.isEmpty() || key.length() > MAX_LENGTH) {
      throw badRequest(
          HEADER.name() + " must have 1 to " + MAX_LENGTH + " characters, and occur once");
    }
    return Optional.of(key);
  }

  /** Returns the key with the fingerprint of the request, whose body is given. */
  public static Optional<RequestKey> of(Request request, byte[] body) {
    return text(request)
        .map(key -> {
          StringBuilder head =
              new StringBuilder()
                  .append(request.http().method())
                  .append(' ')
                  .append(request.http().uri());
          MEANINGFUL.forEach(
              name -> head.append('\n').append(request.http().headers().getAll(name)));
          return RequestKey.of(key, head.toString(), body);
        });
  }
}
