package io.kringle.http;

import io.kringle.CallOptions;
import io.kringle.KringleException;
import io.kringle.KringleServices;
import io.kringle.http.server.Response;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** {@code /v1/services/{service}/{key...}}: asks the service of the node that owns a key. */
final class ServiceResource {
  private static final int TOO_MANY = 429;
  private static final int MAX_NAME = 256;

  private final KringleServices services;
  private final BodyReader bodies;
  private final Duration usualTimeout;
  private final Duration longest;

  /**
   * The services of a ring.
   *
   * @param usualTimeout of a request that has none
   * @param longest the longest timeout that a request may have
   */
  ServiceResource(
      KringleServices services, BodyReader bodies, Duration usualTimeout, Duration longest) {
    this.services = services;
    this.bodies = bodies;
    this.usualTimeout = usualTimeout;
    this.longest = longest;
  }

  CompletionStage<Response> call(Request request, String service, String key) {
    Duration timeout =
        request.query().time("timeout").map(time -> inRange(time, longest)).orElse(usualTimeout);
    CallOptions how = CallOptions.timeout(timeout);
    CallOptions call =
        request
            .header("Idempotency-Key")
            .map(ServiceResource::name)
            .map(how::idempotencyKey)
            .orElse(how);
    return bodies
        .read(
            request,
            body -> services.service(service, byte[].class, byte[].class).call(key, body, call))
        .thenApply(ContentSniffer::response)
        .exceptionally(ServiceResource::refused);
  }

  private static String name(String key) {
    if (key.isEmpty() || key.length() > MAX_NAME) {
      throw new Problem.Refusal(400, "Idempotency-Key has 1 to " + MAX_NAME + " characters");
    }
    return key;
  }

  private static Duration inRange(Duration timeout, Duration longest) {
    if (timeout.isZero() || timeout.compareTo(longest) > 0) {
      throw new Problem.Refusal(
          400, "timeout is positive and at most " + longest.toMillis() + "ms");
    }
    return timeout;
  }

  /** The service has too much to do, while the node that was called may be idle. */
  private static Response refused(Throwable thrown) {
    Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
    if (cause instanceof KringleException failure
        && failure.kind() == KringleException.Kind.OVERLOADED) {
      Problem problem = Problem.of(failure);
      return new Problem(TOO_MANY, problem.type(), problem.detail()).responseTo(failure);
    }
    throw thrown instanceof CompletionException wrapped ? wrapped : new CompletionException(thrown);
  }
}
