package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.fixtures.GatewayFixture;
import io.kringle.testkit.Await;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The ring and its nodes, and requests that are refused. */
@Tag("integration")
final class RingHttpTest extends GatewayFixture {
  @ParameterizedTest
  @CsvSource({
    "POST, /v1/kv/a, 'GET, HEAD, PUT, DELETE'",
    "PUT, /v1/topics/t, 'DELETE, POST, GET'",
    "GET, /v1/topics/t/batch, POST",
    "GET, /v1/broadcast, POST",
    "GET, /v1/topics/t/retention, PUT",
    "GET, /v1/topics/t/durable/n, DELETE",
    "PUT, /v1/locate/a, 'GET, HEAD'",
    "GET, /v1/arcs/1/recover, POST",
    "POST, /v1/ring, 'GET, HEAD'",
    "POST, /v1/ring/nodes, 'GET, HEAD'",
    "POST, /metrics, 'GET, HEAD'",
    "POST, /healthz, 'GET, HEAD'",
    "POST, /livez, 'GET, HEAD'",
    "POST, /readyz, 'GET, HEAD'"
  })
  void wrongMethodResponseListsAllowedMethods(String method, String path, String allowed) {
    HttpResponse<String> response = send(at(path).method(method, BodyPublishers.noBody()));

    assertProblem(response, 405);
    assertThat(response.headers().firstValue("Allow")).contains(allowed);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/v1",
        "/v2/kv/a",
        "/v1/ring/nodes/x",
        "/v1/topic",
        "/v1/topics/t/x",
        "/v1/topics/t/durable",
        "/v1/topics/t/anycast/x",
        "/metrics/x"
      })
  void unknownPathReturnsProblemDetails(String path) {
    assertProblem(get(path), 404);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/v1/kv?limit=1&limit=2",
        "/v1/kv?prefix=%ff",
        "/v1/kv?%ff=1",
        "/v1/kv?prefix=%C3%28",
        "/v1/kv?limit=-1",
        "/v1/kv/a?stale-ok=maybe",
        "/v1/watch?prefix=%ff",
        "/v1/topics/t?durable=%ff",
        "/v1/topics/t?group=%ff",
        "/v1/topics/t?accept=everything",
        "/v1/topics/t?ack-timeout=5s",
        "/v1/topics/t?durable=a&acknowledge=maybe",
        "/v1/topics/%ff",
        "/v1/topics/t/durable/%ff",
        "/v1/locate/%ff",
        "/v1/locate/"
      })
  void malformedRequestIsBadRequest(String path) {
    assertProblem(get(path), 400);
  }

  @Test
  void recoverRejectsMalformedAcceptDataLossField() {
    for (String body : List.of("{\"acceptDataLos\": true}", "{\"acceptDataLoss\": 1}", "[]")) {
      assertProblem(
          send(at("/v1/arcs/0000000000000001/recover").POST(BodyPublishers.ofString(body))), 400);
    }
  }

  @Test
  void onlyASuspendedCollectionIsDeleted() {
    assertProblem(send(at("/v1/collections/" + "0".repeat(40)).DELETE()), 404);
    assertProblem(send(at("/v1/collections/jobs").DELETE()), 400);
  }

  @Test
  void ringEndpointDescribesNodeAndItsArcs() {
    JsonNode self = json(get("/v1/ring"));
    assertThat(self.path("id").asString()).isEqualTo(node.id());
    assertThat(self.path("ringId").asString()).hasSize(40);
    assertThat(self.path("endpoint").asString()).isEqualTo(node.endpoint());
    assertThat(self.path("arcs").size()).isEqualTo(1);
    assertThat(self.path("arcs").path(0).path("leader").asString()).isEqualTo(node.id());

    JsonNode ring = json(get("/v1/ring/nodes"));
    assertThat(ring.path("nodes").size()).isEqualTo(1);
    JsonNode listed = ring.path("nodes").path(0);
    assertThat(listed.path("name").asString()).isEqualTo(node.id().substring(0, 8));
    assertThat(listed.path("tags").isArray()).isTrue();
    assertThat(listed.path("version").asString()).isEqualTo(node.members().self().version());
    assertThat(listed.path("state").asString()).isEqualTo("up");
    assertThat(ring.path("absent").toString()).isEqualTo("[]");
    assertThat(ring.path("partial").asBoolean(true)).isFalse();
    JsonNode arc = ring.path("arcs").path(0);
    assertThat(arc.path("number").asString()).isEqualTo("0000000000000001");
    assertThat(arc.path("health").asString()).isEqualTo("ok");
    assertThat(arc.path("problems").size()).isZero();
  }

  @Test
  void anArcWithAMajorityIsNotRecovered() {
    String path = "/v1/arcs/0000000000000001/recover";
    HttpResponse<String> look = send(at(path).POST(BodyPublishers.noBody()));
    assertThat(look.statusCode()).isEqualTo(200);
    assertThat(json(look).path("recovered").asBoolean(true)).isFalse();
    assertThat(json(look).path("obstacles").path(0).asString()).contains("a majority");
    assertThat(json(look).path("members").path(0).path("id").asString()).isEqualTo(node.id());

    assertProblem(send(at(path).POST(BodyPublishers.ofString("{\"acceptDataLoss\": true}"))), 409);
    assertProblem(send(at(path).POST(BodyPublishers.ofString("{"))), 400);
    assertProblem(send(at("/v1/arcs/77/recover").POST(BodyPublishers.noBody())), 400);
    assertProblem(send(at("/v1/arcs/x/recover").POST(BodyPublishers.noBody())), 400);
  }

  @Test
  void locateEndpointReturnsPlacementOfKey() {
    JsonNode place = json(get("/v1/locate/some%2Fkey"));

    assertThat(place.path("key").asString()).isEqualTo("some/key");
    assertThat(place.path("leader").asString()).isEqualTo(node.id());
    assertThat(place.at("/members/0/endpoint").asString()).isEqualTo(node.endpoint());
    assertThat(place.path("members").size()).isEqualTo(1);
    assertThat(place.path("health").asString()).isEqualTo("ok");
    assertThat(place.path("hops").asInt(-1)).isZero();
  }

  @Test
  void healthAndMetricsAreServed() {
    // A member that has just joined is ready only when it holds its replicas.
    Await.await().until(() -> get("/healthz").statusCode() == 200);
    for (String path : List.of("/healthz", "/livez", "/readyz")) {
      HttpResponse<String> health = get(path);
      assertThat(health.statusCode()).as(path).isEqualTo(200);
      assertThat(json(health).path("status").asString()).isEqualTo("ok");
      assertThat(json(health).path("live").asBoolean()).isTrue();
      assertThat(json(health).path("ready").asBoolean()).isTrue();
    }

    get("/v1/kv/metrics");
    String metrics = get("/metrics").body();
    assertThat(metrics)
        .contains("kringle_ring_active 1.0")
        .contains("kringle_routing_routed_total")
        .contains("kringle_transport_connections")
        .contains("kringle_http_requests_seconds_count{method=\"GET\",route=\"kv\"");
  }

  @Test
  void livenessFailsWhileEventLoopIsBlocked() {
    CountDownLatch over = new CountDownLatch(1);
    try {
      holdTheLoop(over);
      HttpResponse<String> live = get("/livez");
      assertThat(live.statusCode()).isEqualTo(503);
      assertThat(json(live).path("problems").path(0).asString()).contains("has not responded for");
    } finally {
      over.countDown();
    }
    assertThat(get("/livez").statusCode()).isEqualTo(200);
  }

  /** By a callback that waits; one that comes too late to run on the loop does not. */
  private void holdTheLoop(CountDownLatch over) {
    Thread test = Thread.currentThread();
    CountDownLatch held = new CountDownLatch(1);
    while (held.getCount() > 0) {
      CountDownLatch called = new CountDownLatch(1);
      var _ =
          node.store()
              .get("any")
              .onLoop()
              .thenRun(() -> {
                boolean isLoop = Thread.currentThread() != test;
                if (isLoop) {
                  held.countDown();
                }
                called.countDown();
                if (isLoop) {
                  awaitUninterruptibly(over);
                }
              });
      awaitUninterruptibly(called);
    }
  }

  private static void awaitUninterruptibly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException unwanted) {
      throw new IllegalStateException(unwanted);
    }
  }

  @Test
  void broadcastReportsNumberOfNodesReached() {
    HttpResponse<String> response = send(at("/v1/broadcast").POST(BodyPublishers.ofString("a")));
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(json(response).path("nodes").asInt()).isEqualTo(1);
    assertThat(json(response).path("exact").asBoolean()).isTrue();

    HttpResponse<String> flood =
        send(at("/v1/broadcast?flood=3").POST(BodyPublishers.ofString("a")));
    assertThat(flood.statusCode()).isEqualTo(202);
    assertThat(json(flood).path("neighbours").asInt(-1)).isZero();
    assertProblem(send(at("/v1/broadcast?flood=x").POST(BodyPublishers.ofString("a"))), 400);
    assertProblem(send(at("/v1/broadcast?flood=65").POST(BodyPublishers.ofString("a"))), 400);
  }

  @Test
  void lastNodeOfRingCannotLeave() {
    assertThat(json(get("/v1/leave")).path("state").asString()).isEqualTo("not-leaving");
    HttpResponse<String> refused = send(at("/v1/leave").POST(BodyPublishers.noBody()));
    assertProblem(refused, 409);
    for (String body : List.of("{\"force\": 1}", "{\"timeout\": \"0s\"}", "{\"forced\": true}")) {
      assertProblem(send(at("/v1/leave").POST(BodyPublishers.ofString(body))), 400);
    }
    assertThat(json(delete("/v1/leave")).path("state").asString()).isEqualTo("not-leaving");
  }

  @Test
  void moveRequiresMemberAndIdProvableByItsKey() {
    String own = "/v1/moves/" + json(get("/v1/ring")).path("id").asString();
    String other = "1".repeat(40);
    assertThat(json(get(own)).path("state").asString()).isEqualTo("idle");
    assertProblem(get("/v1/moves/" + other), 404);
    assertProblem(get("/v1/moves/short"), 400);
    String move = "{\"target\": \"" + other + "\"}";
    assertProblem(send(at(own).POST(BodyPublishers.ofString(move))), 409);
    assertProblem(send(at("/v1/moves/" + other).POST(BodyPublishers.ofString(move))), 404);
    assertProblem(send(at(own).POST(BodyPublishers.noBody())), 400);
  }
}
