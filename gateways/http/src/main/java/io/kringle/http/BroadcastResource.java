package io.kringle.http;

import io.kringle.KringleBroadcasts;
import io.kringle.http.server.Response;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** {@code /v1/broadcast}: sends a message to every node of the ring. */
final class BroadcastResource {
  private final KringleBroadcasts broadcasts;
  private final BodyReader bodies;
  private final Duration timeout;

  BroadcastResource(KringleBroadcasts broadcasts, BodyReader bodies, Duration timeout) {
    this.broadcasts = broadcasts;
    this.bodies = bodies;
    this.timeout = timeout;
  }

  CompletionStage<Response> send(Request request) {
    Optional<Integer> hops = request.query().count("flood");
    return bodies.read(
        request, payload -> hops.isPresent() ? flood(payload, hops.get()) : broadcast(payload));
  }

  private CompletionStage<Response> broadcast(byte[] payload) {
    return broadcasts
        .broadcast(payload, timeout)
        .thenApply(
            reach ->
                Json.response(
                    200,
                    Json.object()
                        .put("nodes", reach.nodes())
                        .put("exact", reach.exact())
                        .put("depth", reach.depth())));
  }

  private CompletionStage<Response> flood(byte[] payload, int hops) {
    return broadcasts
        .flood(payload, hops)
        .thenApply(neighbours -> Json.response(202, Json.object().put("neighbours", neighbours)));
  }
}
