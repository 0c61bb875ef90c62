package io.kringle.http.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleClock;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.http.FakeGateway;
import io.kringle.http.MemoryTokens;
import io.kringle.http.Stub;
import io.kringle.http.server.Reply;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

final class TokenRoutesTest {
  private final FakeGateway gateway = new FakeGateway();

  @BeforeEach
  void storeTokensInMemory() {
    MemoryTokens.install(gateway);
    Stub<KringleClock> clock = new Stub<>(KringleClock.class);
    clock.computes("now", none -> Instant.now());
    gateway.node.returns("clock", clock.instance());
  }

  private Reply create(String fields) {
    return gateway.send("POST /v1/tokens", "{'name':'shop','roles':['read']" + fields + "}");
  }

  private void callWithTokenUntil(Instant end) {
    gateway.callAs(
        new Grant("id", "brief", Set.of(Role.ADMIN), Grant.ALL, List.of("t"), Optional.of(end)));
  }

  @Test
  void theSecretIsShownOnlyAtCreation() {
    Reply created = create("");
    String id = created.json().path("id").asString();

    assertThat(created.status()).isEqualTo(201);
    assertThat(created.json().path("token").asString()).startsWith("kringle_" + id + "_");
    assertThat(created.response().header("Location")).contains("/v1/tokens/" + id);
    assertThat(created.response().header("Cache-Control")).contains("no-store");
    assertThat(gateway.send("GET /v1/tokens").text()).contains(id).doesNotContain("kringle_");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {"``|[\"\"]|[\"\"]", ",'keys':['k/']|[\"k/\"]|[]", ",'topics':['t/']|[]|[\"t/\"]"})
  void aTokenWithOneKindOfPrefixHasNoAccessToTheOther(String fields, String keys, String topics) {
    JsonNode token = create(fields).json();

    assertThat(token.path("keys")).hasToString(keys);
    assertThat(token.path("topics")).hasToString(topics);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'name':'a b','roles':['read']}|name must have",
        "{'name':'a','roles':[]}|roles must list",
        "{'name':'a','roles':['root']}|unknown role 'root'",
        "{'name':'a','roles':['read'],'keys':[]}|keys must list",
        "{'name':'a','roles':['read'],'topics':['t','']}|topics must list",
        "{'name':'a','roles':['read'],'keys':['\\ud800']}|a prefix in keys",
        "{'name':'a','roles':['read'],'expires':'0s'}|expires must be",
        "{'name':'a','roles':['read'],'expires':'36501d'}|expires must be"
      })
  void anInvalidRequestCreatesNoToken(String body, String problem) {
    gateway.send("POST /v1/tokens", body).assertProblem(400, problem);

    assertThat(gateway.send("GET /v1/tokens").json().path("tokens")).isEmpty();
  }

  @Test
  void aTokenHasAtMost64Prefixes() {
    assertThat(create(",'keys':['k'" + ",'k'".repeat(63) + "]").status()).isEqualTo(201);
    create(",'keys':['k'" + ",'k'".repeat(64) + "]").assertProblem(400, "1 to 64");
  }

  @Test
  void aTokenExpiresOnlyOnRequest() {
    JsonNode token = create(",'expires':'2h'").json();

    assertThat(Instant.parse(token.path("expires").asString()))
        .isEqualTo(Instant.parse(token.path("created").asString()).plus(Duration.ofHours(2)));
    assertThat(create("").json().has("expires")).isFalse();
  }

  @Test
  void aTokenDoesNotOutliveItsCreator() {
    // Real time: it only dates the token.
    Instant end = Instant.ofEpochSecond(Instant.now().getEpochSecond()).plus(Duration.ofDays(1));
    callWithTokenUntil(end);

    assertThat(Instant.parse(create("").json().path("expires").asString())).isEqualTo(end);
    assertThat(Instant.parse(create(",'expires':'1h'").json().path("expires").asString()))
        .isBefore(end);
    create(",'expires':'2d'").assertProblem(403, "cannot create a token that expires later");
    callWithTokenUntil(Instant.EPOCH);
    create("").assertProblem(403, "expires at 1970");
  }

  @ParameterizedTest
  @ValueSource(strings = {"id", "token"})
  void aTokenIsRevokedOnceByItsIdOrItsText(String field) {
    String request = "DELETE /v1/tokens/" + create("").json().path(field).asString();

    assertThat(gateway.send(request).status()).isEqualTo(204);
    gateway.send(request).assertProblem(404, "no token has the id");
  }

  @Test
  void aFailedRevocationNamesItsCause() {
    gateway.send("DELETE /v1/tokens/shop").assertProblem(404, "neither a token nor the id");
    gateway.send("DELETE /v1/tokens/local").assertProblem(404, "delete its file admin-token");
  }

  @Test
  void aCallerLearnsItsGrant() {
    assertThat(gateway.send("GET /v1/whoami").json().path("open").asBoolean()).isTrue();
    callWithTokenUntil(Instant.EPOCH);

    assertThat(gateway.send("GET /v1/whoami").text())
        .contains("\"roles\":[\"admin\"]", "\"topics\":[\"t\"]", "\"open\":false");
  }
}
