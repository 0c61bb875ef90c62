package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.fixtures.Contract;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.http.route.Body;
import io.kringle.http.route.Route;
import io.swagger.v3.parser.OpenAPIV3Parser;
import io.swagger.v3.parser.core.models.SwaggerParseResult;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The OpenAPI document is valid and complete, and {@link Contract} detects deviations from it. */
@Tag("integration")
final class OpenApiTest extends GatewayFixture {
  private static final String PATH = "/v1/openapi.json";

  @Test
  void anIndependentParserAcceptsTheDocument() {
    SwaggerParseResult parsed = new OpenAPIV3Parser().readContents(get(PATH).body());

    assertThat(parsed.getMessages()).isEmpty();
    assertThat(parsed.isOpenapi31()).isTrue();
    assertThat(parsed.getOpenAPI().getPaths().values())
        .flatMap(path -> path.readOperations())
        .hasSameSizeAs(RouteTable.ROUTES);
  }

  @Test
  void everyReferenceResolves() {
    JsonNode document = json(get(PATH));

    assertThat(document.findValuesAsString("$ref"))
        .isNotEmpty()
        .allMatch(reference -> document.at(reference.substring(1)).isObject());
  }

  @Test
  void operationIdsAreUniqueMethodNames() {
    assertThat(RouteTable.ROUTES)
        .map(Route::id)
        .doesNotHaveDuplicates()
        .allMatch(id -> id.matches("[a-z][A-Za-z]+"));
  }

  @Test
  void everyRouteDeclaresItsBodies() {
    for (Route route : RouteTable.ROUTES) {
      List<Integer> withBody =
          route.statuses().stream().filter(status -> status < 300 && status != 204).toList();
      assertThat(route.signature().responses().keySet().stream().filter(status -> status < 300))
          .as("statuses for which %s calls returns(...)", route.id())
          .containsExactlyInAnyOrderElementsOf(withBody);
      // An increment reads its body only to reject it.
      if (route.statuses().contains(415) && !route.id().equals("incrementCounter")) {
        assertThat(route.signature().request())
            .as("%s must call accepts(...)", route.id())
            .isNotEqualTo(Body.NONE);
      }
    }
  }

  @Test
  void anOperationNamesItsRoles() {
    JsonNode paths = json(get(PATH)).path("paths");

    assertThat(paths.path("/v1/kv:batch").at("/post/security"))
        .hasToString("[{\"bearer\":[\"read\"]},{\"bearer\":[\"write\"]}]");
    assertThat(paths.path("/livez").at("/get/security")).hasToString("[]");
  }

  @Test
  void generatedClientsMayEncodeTheSlashesOfAKey() {
    put("/v1/kv/users%2F7%2Fname", "Ann");

    assertThat(get("/v1/kv/users/7/name").body()).isEqualTo("Ann");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          200 | application/json | {"key":"a"}                     | required property 'fence'
          200 | application/json | {"key":"a","fence":"1"}         | integer expected
          200 | application/json | {"key":"a","fence":1,"extra":1} | 'extra'
          200 | text/plain       | 1                               | media types
          404 | application/problem+json | {}                      | required property 'detail'
          409 | application/problem+json | {}                      | statuses
          """)
  void aResponseThatDeviatesIsDetected(int status, String type, String body, String message) {
    Contract contract = Contract.of(at("/v1/fences/a").build()).orElseThrow();
    HttpHeaders headers =
        HttpHeaders.of(Map.of("Content-Type", List.of(type)), (name, value) -> true);

    assertThatThrownBy(() -> contract.checkResponse(status, headers, Optional.of(body)))
        .hasMessageContaining(message);
  }

  @Test
  void anEventOrRequestThatDeviatesIsDetected() {
    Contract watch = Contract.of(at("/v1/watch").build()).orElseThrow();
    HttpRequest batch = at("/v1/kv:batch").POST(BodyPublishers.ofString("{}")).build();

    assertThatThrownBy(() -> watch.checkEvent("moved", "{}")).hasMessageContaining("events of");
    assertThatThrownBy(() -> watch.checkEvent("put", "{}")).hasMessageContaining("'version'");
    assertThatThrownBy(() -> Contract.of(batch).orElseThrow().checkRequest(batch))
        .hasMessageContaining("'operations'");
  }
}
