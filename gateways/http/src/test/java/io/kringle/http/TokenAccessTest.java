package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.auth.AuthFailureLog;
import io.kringle.auth.Authenticator;
import io.kringle.auth.Tokens;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.http.route.Request;
import io.kringle.http.route.Responses;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteBuilder;
import io.kringle.http.route.Scope;
import io.kringle.http.server.Permit;
import io.kringle.http.server.Reply;
import io.kringle.testkit.Await;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The admission of requests once their token is known. */
final class TokenAccessTest {
  private final FakeGateway gateway = new FakeGateway();
  private final Tokens tokens = MemoryTokens.install(gateway);
  private final FakeBody body = new FakeBody();
  private final AccessCheck access =
      new AccessCheck(
          Optional.of(new Authenticator(tokens, Optional.empty())),
          new AuthFailureLog(() -> 0, line -> {}),
          1);
  private final Tokens.Created token =
      Await.join(
          tokens.issue(
              new Grant(
                  "", "shop", Set.of(Role.READ), List.of("k"), List.of("t"), Optional.empty()),
              Instant.EPOCH));
  private final String bearer = "bearer " + token.text();

  private Reply admit(RouteBuilder route, String target, String... authorization) {
    Request request = gateway.request("GET " + target, body);
    request.http().headers().add("Authorization", List.of(authorization));
    Route built =
        route.to((admitted, name) ->
            Responses.ok(CompletableFuture.completedFuture(admitted.caller().name())));
    return new Reply(
        Await.join(
            Responses.catching(() -> access.admit(built, request, built.handler()))
                .exceptionally(Responses::failure)));
  }

  private static RouteBuilder route(String variable, Role role) {
    return RouteBuilder.get("test", "/{" + variable + "}", role, "");
  }

  private Reply read(String... authorization) {
    return admit(route("key:KEY", Role.READ), "/k", authorization);
  }

  @Test
  void aRequestNeedsExactlyOneBearerToken() {
    read().assertProblem(401, "requires a token");
    read("Basic " + token.text()).assertProblem(401, "requires a token");
    read("Bearer guess").assertProblem(401, "malformed");
    read(bearer, bearer).assertProblem(400, "at most one");
    assertThat(read(bearer).text()).contains("shop");
  }

  @Test
  void anAnonymousRouteNeedsNoToken() {
    assertThat(admit(route("any", Role.READ).anonymous(), "/a").status()).isEqualTo(200);
  }

  @ParameterizedTest
  @CsvSource({
    "key:KEY, /k1, 200",
    "key:KEY, /t1, 403",
    "topic:TOPIC, /t1, 200",
    "topic:TOPIC, /k1, 403",
    "name:NAME, /t1, 200",
    "name:NAME, /k1, 403",
    "any, /k1, 403"
  })
  void theNameInThePathMustHaveAPrefixOfTheToken(String variable, String target, int status) {
    assertThat(admit(route(variable, Role.READ), target, bearer).status()).isEqualTo(status);
  }

  @ParameterizedTest
  @CsvSource({"key=k1, 200", "prefix=k, 200", "prefix=x, 403", "prefix=k&key=x, 403", "other, 403"})
  void everyKeyInTheQueryMustHaveAPrefixOfTheToken(String query, int status) {
    assertThat(admit(route("any", Role.READ).scope(Scope.QUERY), "/a?" + query, bearer).status())
        .isEqualTo(status);
  }

  @ParameterizedTest
  @CsvSource({"READ, 200", "WORK, 403"})
  void oneOfTheRolesOfARouteIsEnough(Role alternative, int status) {
    assertThat(
            admit(route("any", Role.WRITE).scope(Scope.HANDLER, alternative), "/a", bearer)
                .status())
        .isEqualTo(status);
  }

  @Test
  void aRequestCountsAgainstTheLimitUntilItsPermitIsReleased() {
    assertThat(read(bearer).status()).isEqualTo(200);
    assertThat(read(bearer).status()).isEqualTo(503);

    body.permits().get(0).release();

    assertThat(read(bearer).status()).isEqualTo(200);
  }

  @Test
  void aPermitEndsWithItsToken() {
    assertThat(read(bearer).status()).isEqualTo(200);
    Permit permit = body.permits().get(0);
    assertThat(Await.join(permit.isValid())).isTrue();

    assertThat(Await.join(tokens.revoke(permit.tokenId()))).isTrue();

    assertThat(Await.join(permit.isValid())).isFalse();
  }
}
