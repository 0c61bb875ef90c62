package io.kringle.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.ArcRecovery;
import io.kringle.Kringle;
import io.kringle.RecoveryConsent;
import io.kringle.http.server.Response;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * {@code /v1/arcs/{arc}/recover}: lets the replica of this node go on alone when a majority of the
 * arc's group is lost for good.
 */
final class ArcResource {
  private static final List<String> CONSENTS = List.of("acceptDataLoss", "acceptIncomplete");

  private final Kringle node;
  private final BodyReader bodies;

  ArcResource(Kringle node, BodyReader bodies) {
    this.node = node;
    this.bodies = bodies;
  }

  /** Only tells what would be done, unless the body has {@code "acceptDataLoss": true}. */
  CompletionStage<Response> recover(Request request, String arc) {
    return bodies.read(request, body -> recover(arc, consent(body)));
  }

  private CompletionStage<Response> recover(String arc, RecoveryConsent consent) {
    return node.recover(arc, consent).thenApply(found -> answer(found, consent));
  }

  private static RecoveryConsent consent(byte[] body) {
    JsonNode json = Json.parse(body);
    for (Map.Entry<String, JsonNode> field : json.properties()) {
      if (!CONSENTS.contains(field.getKey()) || !field.getValue().isBoolean()) {
        throw new Problem.Refusal(
            400, "the body has true or false for " + CONSENTS + ", not " + field.getKey());
      }
    }
    if (!json.path("acceptDataLoss").asBoolean()) {
      return RecoveryConsent.DRY_RUN;
    }
    return json.path("acceptIncomplete").asBoolean()
        ? RecoveryConsent.LOSE_RECORDS
        : RecoveryConsent.LOSE_WRITES;
  }

  private static Response answer(ArcRecovery found, RecoveryConsent consent) {
    if (found.recovered() || consent == RecoveryConsent.DRY_RUN) {
      return Json.response(200, json(found));
    }
    String reason =
        found.obstacles().isEmpty()
            ? "this replica does not have all records; acceptIncomplete lets it go on with those it"
                + " has"
            : String.join("; ", found.obstacles());
    return Problem.of(409, reason).response();
  }

  private static ObjectNode json(ArcRecovery found) {
    ObjectNode json = Json.object().put("number", found.arc().number());
    json.put("from", found.arc().from())
        .put("to", found.arc().to())
        .put("term", found.arc().term())
        .put("records", found.arc().records())
        .put("lastIndex", found.lastIndex())
        .put("lastTerm", found.lastTerm())
        .put("caughtUp", found.caughtUp());
    ArrayNode members = json.putArray("members");
    for (ArcRecovery.Member member : found.members()) {
      members
          .addObject()
          .put("id", member.node().id())
          .put("endpoint", member.node().endpoint())
          .put("state", member.state());
    }
    ArrayNode obstacles = json.putArray("obstacles");
    found.obstacles().forEach(obstacles::add);
    return json.put("recovered", found.recovered());
  }
}
