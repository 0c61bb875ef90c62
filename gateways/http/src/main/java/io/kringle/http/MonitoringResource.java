package io.kringle.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.Health;
import io.kringle.Kringle;
import io.kringle.auth.Role;
import io.kringle.http.server.Response;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletionStage;

/** The probes of an orchestrator, and the metrics for Prometheus. */
final class MonitoringResource {
  private final Kringle node;

  MonitoringResource(Kringle node) {
    this.node = node;
  }

  /** 200 unless the process should be restarted. */
  CompletionStage<Response> live(Request request) {
    return node.health().thenApply(health -> answer(request, health.isLive(), health));
  }

  /** 200 if the node can serve requests. */
  CompletionStage<Response> ready(Request request) {
    return node.health().thenApply(health -> answer(request, health.isReady(), health));
  }

  /** 200 if nothing is wrong. */
  CompletionStage<Response> health(Request request) {
    return node.health().thenApply(health -> answer(request, health.isOk(), health));
  }

  CompletionStage<Response> metrics(Request request) {
    return request
        .after(node.metrics())
        .thenApply(
            text -> Response.of(200, ContentType.TEXT, text.getBytes(StandardCharsets.UTF_8)));
  }

  /** Probes need no token; a caller without one is not told what is wrong. */
  private static Response answer(Request request, boolean isGood, Health health) {
    ObjectNode json = Json.object().put("status", isGood ? "ok" : "unavailable");
    json.put("live", health.isLive()).put("ready", health.isReady());
    if (request.caller().has(Role.MONITOR)) {
      health.problems().forEach(json.withArray("problems")::add);
      health.warnings().forEach(json.withArray("warnings")::add);
    }
    return Json.response(isGood ? 200 : 503, json);
  }
}
