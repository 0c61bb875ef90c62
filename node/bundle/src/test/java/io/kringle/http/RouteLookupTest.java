package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.common.access.Role;
import io.kringle.http.route.PathTemplate;
import io.kringle.http.route.Permission;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.RequestPath;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteBuilder;
import io.kringle.http.route.Scope;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Finds the route of a request, or explains why there is none. */
class RouteLookupTest {
  private static final RouteTable ROUTES = new RouteTable(RouteTable.ROUTES);

  private static Route find(HttpMethod method, String path) {
    return ROUTES.find(method, RequestPath.parse(path));
  }

  @ParameterizedTest
  @CsvSource({
    "/v1/kv, /v1/kv",
    "/v1/kv?limit=3, /v1/kv",
    "/v1/kv/, /v1/kv/{key...}",
    "/v1/kv/a, /v1/kv/{key...}",
    "/v1/kv/a/../b, /v1/kv/{key...}",
    "/v1/kv/ring/nodes, /v1/kv/{key...}",
    "http://host/v1/ring/nodes, /v1/ring/nodes",
    "/%76%31/ring, /v1/ring",
    "/v1/topics/a%2Fb, /v1/topics/{topic}",
    "/v1/topics/kv, /v1/topics/{topic}",
    "/v1/topics/t/groups/g/dead-letters, /v1/topics/{topic}/groups/{group}/dead-letters"
  })
  void resolvesPathToRouteTemplate(String path, String template) {
    assertThat(find(HttpMethod.GET, path).path()).hasToString(template);
  }

  @Test
  void decodesPathVariablesAndKeepsSlashesInLastOne() {
    RequestPath path = RequestPath.parse("/v1/topics/a%2Fb/durable/c/d%20e/");
    PathTemplate template = find(HttpMethod.DELETE, path.toString()).path();

    assertThat(template.variable(0, path)).isEqualTo("a/b");
    assertThat(template.variable(1, path)).isEqualTo("c/d e/");
    assertThatThrownBy(() -> template.variable(1, RequestPath.parse("/v1/topics/t/durable/")))
        .isInstanceOf(ProblemException.class)
        .hasMessage("{name...} must not be empty in /v1/topics/{topic}/durable/{name...}");
  }

  @Test
  void headMatchesOnlyNonStreamingGetRoutes() {
    assertThat(find(HttpMethod.HEAD, "/v1/kv/a").method()).isEqualTo(HttpMethod.GET);
    assertThatThrownBy(() -> find(HttpMethod.HEAD, "/v1/watch"))
        .isInstanceOf(ProblemException.class)
        .hasMessage("allowed methods: GET");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "/x | expected one of console, healthz, livez, metrics, readyz, v1, webrtc after /",
        "/v1/locate | expected {key} after /v1/locate/",
        "/v1/services | expected {service} after /v1/services/",
        "/v1/arcs/1 | expected recover after /v1/arcs/1/",
        "/v1/rings | did you mean /v1/ring?",
        "/v1/lokate/a | did you mean /v1/locate?",
        "/v1/topics/t/retension | a slash in {topic} must be written as %2F;"
            + " did you mean /v1/topics/t/retention?",
        "/v1/topics/bread/white | a slash in {topic} must be written as %2F;"
            + " expected one of anycast, batch, durable, groups, retention, seek, status"
            + " after /v1/topics/bread/",
        "/metrics/x | the URL path must end after /metrics",
        "/healthz/ | the URL path must end after /healthz"
      })
  void unknownPathErrorSuggestsClosestRoute(String path, String hint) {
    assertThatThrownBy(() -> find(HttpMethod.GET, path))
        .isInstanceOf(ProblemException.class)
        .hasMessage("no route matches " + path + ": " + hint);
  }

  private static RouteTable routes(String... templates) {
    return new RouteTable(
        Stream.of(templates)
            .map(template ->
                new Route(
                    "test",
                    HttpMethod.GET,
                    new PathTemplate(template),
                    "",
                    RouteTable.ROUTES.get(0).signature(),
                    List.of(),
                    Permission.NONE,
                    Optional.empty(),
                    false,
                    false,
                    request -> {
                      throw new AssertionError("not called");
                    }))
            .toList());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/a /a",
        "/a/{x} /a/b",
        "/a/b /a/{x}",
        "/a/{x}/c /a/b/{y}",
        "/a/{x} /a/{y}",
        "/a/{x...} /a/{x}/b"
      })
  void aTableInWhichARequestHasTwoRoutesIsRefused(String templates) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> routes(templates.split(" ", -1)))
        .withMessageContaining("ambiguous");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "", "/a/{x...}/b", "/a/{x:RING}", "/a/{x:name}", "/a/{x}/{y:NAME}"})
  void aMalformedTemplateIsRefused(String template) {
    assertThatIllegalArgumentException().isThrownBy(() -> new PathTemplate(template));
  }

  @Test
  void aRouteRequiresAnUnrestrictedTokenByDefault() {
    Route route =
        RouteBuilder.get("test", "/a", Role.READ, "").to(request -> new CompletableFuture<>());

    assertThat(route.permission()).isEqualTo(new Permission(List.of(Role.READ), Scope.RING));
  }

  @Test
  void handlerArityMustMatchPathVariables() {
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            RouteBuilder.get("test", "/v1/kv/{key}", Role.READ, "")
                .to(request -> new CompletableFuture<>()))
        .withMessageContaining("has 1 variables, but its handler takes 0");
  }
}
