package io.kringle.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.DurationText;
import io.kringle.Kringle;
import io.kringle.LeaveProgress;
import io.kringle.http.server.Response;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** {@code /v1/leave}: the node leaves its ring for good. */
final class LeaveResource {
  private static final Duration DEFAULT_TIME = Duration.ofMinutes(10);

  private final Kringle node;
  private final BodyReader bodies;

  LeaveResource(Kringle node, BodyReader bodies) {
    this.node = node;
    this.bodies = bodies;
  }

  CompletionStage<Response> progress(Request request) {
    return node.leaveProgress().thenApply(now -> Json.response(200, json(now)));
  }

  CompletionStage<Response> cancel(Request request) {
    return node.cancelLeave().thenApply(now -> Json.response(200, json(now)));
  }

  CompletionStage<Response> begin(Request request) {
    return bodies.read(request, this::begin);
  }

  private CompletionStage<Response> begin(byte[] body) {
    JsonNode json = Json.parse(body);
    for (Map.Entry<String, JsonNode> field : json.properties()) {
      boolean isForce = field.getKey().equals("force") && field.getValue().isBoolean();
      boolean isWithin = field.getKey().equals("timeout") && field.getValue().isTextual();
      if (!isForce && !isWithin) {
        throw new Problem.Refusal(
            400,
            "the body may have force, true or false, and within, a time; not " + field.getKey());
      }
    }
    return Problem.conflicting(node.startLeave(json.path("force").asBoolean(), within(json)))
        .thenApply(begun -> Json.response(202, json(begun)));
  }

  private static Duration within(JsonNode json) {
    return json.has("timeout")
        ? DurationText.parse(json.path("timeout").asText())
            .filter(given -> !given.isZero() && !given.isNegative())
            .orElseThrow(
                () ->
                    new Problem.Refusal(400, "within is a positive time, " + DurationText.EXAMPLES))
        : DEFAULT_TIME;
  }

  private static ObjectNode json(LeaveProgress now) {
    ObjectNode json =
        Json.object()
            .put("state", now.state().name().toLowerCase(Locale.ROOT).replace('_', '-'))
            .put("initialArcs", now.initialArcs())
            .put("arcs", now.arcs())
            .put("leading", now.leading())
            .put("detail", now.detail());
    ArrayNode obstacles = json.putArray("obstacles");
    now.obstacles().forEach(obstacles::add);
    return json;
  }
}
