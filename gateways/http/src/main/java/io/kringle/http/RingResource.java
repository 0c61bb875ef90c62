package io.kringle.http;

import io.kringle.Kringle;
import io.kringle.http.model.RingJson;
import io.kringle.http.server.Response;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** {@code /v1/ring} and {@code /v1/locate}: the nodes of the ring, and the arcs that they keep. */
final class RingResource {
  private final Kringle node;
  private final Duration walkTimeout;

  /**
   * The ring of a node.
   *
   * @param walkTimeout how long the node may take to ask all others
   */
  RingResource(Kringle node, Duration walkTimeout) {
    this.node = node;
    this.walkTimeout = walkTimeout;
  }

  /** This node alone. */
  CompletionStage<Response> describe(Request request) {
    return node.describe().thenApply(self -> Json.response(200, RingJson.Node.of(self)));
  }

  /** All nodes and all arcs. */
  CompletionStage<Response> nodes(Request request) {
    return request
        .after(node.nodes(walkTimeout))
        .thenApply(ring -> Json.response(200, RingJson.Ring.of(ring)));
  }

  /** The nodes that keep a key. */
  CompletionStage<Response> locate(Request request, String key) {
    return node.locate(key)
        .thenApply(location -> Json.response(200, RingJson.Location.of(location)));
  }
}
