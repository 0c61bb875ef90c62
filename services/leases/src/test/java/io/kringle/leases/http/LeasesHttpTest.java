package io.kringle.leases.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Lease;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.testkit.Await;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Leases and pools over HTTP. */
@Tag("integration")
final class LeasesHttpTest extends GatewayFixture {
  private static HttpResponse<String> post(String path) {
    return send(at(path).POST(BodyPublishers.noBody()));
  }

  /** Acquires a lease, and returns its path. */
  private static String acquire(String path) {
    HttpResponse<String> granted = post(path);
    assertThat(granted.statusCode()).as(granted.body()).isEqualTo(201);
    return granted.headers().firstValue("Location").orElseThrow();
  }

  private static void assertType(HttpResponse<String> response, int status, String type) {
    assertProblem(response, status);
    assertThat(json(response).path("type").asString()).isEqualTo("urn:kringle:" + type);
  }

  private static void awaitWaiters(String lease, int count) {
    Await.await().until(() -> json(get("/v1/leases/" + lease)).path("waiters").asInt() == count);
  }

  private static Socket waitFor(String lease) throws IOException {
    URI address = at("/").build().uri();
    Socket socket = new Socket(address.getHost(), address.getPort());
    String request = "POST /v1/leases/" + lease + "?ttl=1h&wait=1h HTTP/1.1\r\nHost: localhost\r\n";
    socket.getOutputStream().write((request + "\r\n").getBytes(US_ASCII));
    return socket;
  }

  @Test
  void aLeaseIsAcquiredRenewedAndPassedToTheWaiter() {
    String first = acquire("/v1/leases/a%2Fb?ttl=9h&holder=anna");
    JsonNode renewed = json(post(first + "/renew"));
    assertThat(renewed.path("validMillis").asLong()).isEqualTo(Duration.ofHours(8).toMillis());
    JsonNode shown = json(get("/v1/leases/a%2Fb"));
    assertThat(shown.path("holder").asString()).isEqualTo("anna");
    assertThat(shown.path("token")).isEqualTo(renewed.path("token"));
    assertType(post("/v1/leases/a%2Fb?ttl=1h"), 409, "timeout");
    assertType(post("/v1/leases/a%2Fb?ttl=1h&wait=20ms"), 409, "timeout");
    awaitWaiters("a%2Fb", 0);

    var waiting =
        CLIENT.sendAsync(
            at("/v1/leases/a%2Fb?ttl=1h&wait=1h").POST(BodyPublishers.noBody()).build(),
            BodyHandlers.ofString());
    awaitWaiters("a%2Fb", 1);
    assertThat(delete(first).statusCode()).isEqualTo(204);

    assertThat(json(Await.join(waiting)).path("token").asLong())
        .isGreaterThan(renewed.path("token").asLong());
    assertType(delete(first), 409, "not-held");
    assertType(post(first + "/renew"), 409, "not-held");
    assertType(post(first + "/revoke"), 409, "not-held");
  }

  @Test
  void aRevokedLeaseCanBeReleasedButNotRenewed() {
    String path = acquire("/v1/leases/revoked?ttl=1h");
    assertThat(post(path + "/revoke").statusCode()).isEqualTo(204);
    assertType(post(path + "/renew"), 409, "not-held");
    assertThat(json(get("/v1/leases/revoked")).path("revoked").asBoolean()).isTrue();
    assertThat(delete(path).statusCode()).isEqualTo(204);
    assertProblem(get("/v1/leases/revoked"), 404);
  }

  @Test
  void aClientCannotReleaseTheLeaseOfANode() {
    try (Lease lease = node.leases().acquire("java", Duration.ofHours(1), Duration.ZERO).await()) {
      assertType(delete("/v1/leases/java/" + lease.token()), 409, "not-held");
      assertThat(get("/v1/leases/java").statusCode()).isEqualTo(200);
    }
  }

  @Test
  void waitersAreBoundedAndLeaveTheLineWhenTheyDisconnect() throws IOException {
    String path = acquire("/v1/leases/crowded?ttl=1h");
    List<Socket> waiters = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      waiters.add(waitFor("crowded"));
    }
    awaitWaiters("crowded", 8);
    assertProblem(post("/v1/leases/crowded?ttl=1h&wait=1h"), 503);
    assertThat(post(path + "/renew").statusCode()).isEqualTo(200);

    // One resets its connection; the others close theirs in the normal way.
    waiters.get(0).setSoLinger(true, 0);
    for (Socket waiter : waiters) {
      waiter.close();
    }
    awaitWaiters("crowded", 0);
    delete(path);
    acquire("/v1/leases/crowded?ttl=1h&wait=1h");
  }

  @Test
  void aClientKeepsItsLeaseWhenItDisconnectsAfterTheResponse() throws IOException {
    try (Socket client = waitFor("kept")) {
      client.setSoTimeout(Await.millis());
      assertThat(client.getInputStream().readNBytes(12)).asString(US_ASCII).endsWith("201");
      client.shutdownOutput();
      client.getInputStream().readAllBytes();
    }
    assertThat(get("/v1/leases/kept").statusCode()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0s", "36500d", "999999999999d"})
  void aTimeToLiveOutOfRangeIsInvalid(String ttl) {
    assertType(post("/v1/leases/bad?ttl=" + ttl), 400, "invalid");
    assertType(post("/v1/pools/bad?wait=1s&ttl=" + ttl), 400, "invalid");
  }

  @Test
  void malformedRequestsAreRejected() {
    assertProblem(post("/v1/leases/bad"), 400);
    assertProblem(post("/v1/leases/bad?ttl=5s&wait=2h"), 400);
    assertProblem(post("/v1/leases/bad?ttl=5s&holder="), 400);
    assertProblem(post("/v1/leases/bad/x/renew"), 400);
    assertProblem(get("/v1/pools/" + "x".repeat(256)), 400);
    assertProblem(get("/v1/leases?limit=0"), 400);
    assertType(post("/v1/leases/bad/0/renew"), 409, "not-held");
  }

  @Test
  void aPoolLeasesEachResourceOnce() {
    assertType(post("/v1/pools/ips?ttl=1h&wait=1h"), 409, "refused");
    assertThat(put("/v1/pools/ips/resources/one", "").statusCode()).isEqualTo(204);
    String path = acquire("/v1/pools/ips?ttl=1h&holder=bo");
    assertType(post("/v1/pools/ips?ttl=1h"), 409, "timeout");
    assertThat(json(post(path + "/renew")).path("resource").asString()).isEqualTo("one");
    assertThat(json(get("/v1/pools")).path("pools").get(0).asString()).isEqualTo("ips");

    assertThat(delete("/v1/pools/ips/resources/one").statusCode()).isEqualTo(204);
    JsonNode removed = json(get("/v1/pools/ips")).path("resources").get(0);
    assertThat(removed.path("removed").asBoolean()).isTrue();
    assertThat(removed.path("lease").path("holder").asString()).isEqualTo("bo");
    assertThat(delete(path).statusCode()).isEqualTo(204);
    assertThat(json(get("/v1/pools/ips")).path("resources")).isEmpty();
  }

  @Test
  void leasesAreListedInPages() {
    List.of("c", "a", "b").forEach(name -> acquire("/v1/leases/page-" + name + "?ttl=1h"));
    JsonNode first = json(get("/v1/leases?prefix=page-&limit=2"));
    JsonNode last =
        json(get("/v1/leases?prefix=page-&limit=2&after=" + first.get("next").asString()));

    assertThat(first.findValuesAsString("name")).containsExactly("page-a", "page-b");
    assertThat(last.findValuesAsString("name")).containsExactly("page-c");
    assertThat(last.has("next")).isFalse();
  }

  @Test
  void singletonsAreListedInPages() {
    node.singletons().run("job-a", 2, slot -> () -> {});
    node.singletons().run("job-b", 1, slot -> () -> {});
    Await.await().until(() -> json(get("/v1/singletons?prefix=job-")).path("slots").size() == 3);

    JsonNode first = json(get("/v1/singletons?prefix=job-&limit=1"));
    assertThat(first.path("slots").findValuesAsString("index")).containsExactly("0", "1");
    assertThat(first.path("next").asString()).isEqualTo("job-a");
    assertThat(json(get("/v1/singletons?prefix=job-&after=job-a")).findValuesAsString("singleton"))
        .containsExactly("job-b");
    assertProblem(get("/v1/singletons?limit=101"), 400);
  }
}
