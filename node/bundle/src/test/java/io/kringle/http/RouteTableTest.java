package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.fixtures.GatewayFixture;
import io.kringle.http.route.Route;
import io.netty.handler.codec.http.HttpMethod;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A real node refuses what the table does not have, for every row of it. */
@Tag("integration")
final class RouteTableTest extends GatewayFixture {
  private static final List<String> METHODS =
      List.of("GET", "HEAD", "PUT", "POST", "DELETE", "PATCH", "OPTIONS");

  static Stream<Route> rows() {
    return RouteTable.ROUTES.stream();
  }

  static Stream<String> templates() {
    return rows().map(route -> route.path().toString()).distinct();
  }

  private static String path(String template) {
    return template.replace("{key...}", "a/b").replaceAll("\\{[^}]+}", "a");
  }

  private static HttpResponse<String> send(String method, String path) {
    return send(at(path).method(method, BodyPublishers.noBody()));
  }

  @ParameterizedTest
  @MethodSource("templates")
  void wrongMethodResponseListsAllowedMethods(String template) {
    List<String> allowed =
        rows()
            .filter(route -> route.path().toString().equals(template))
            .flatMap(route -> route.methods().stream())
            .map(HttpMethod::name)
            .toList();
    for (String method : METHODS) {
      if (!allowed.contains(method)) {
        HttpResponse<String> response = send(method, path(template));
        assertThat(response.statusCode()).as(method).isEqualTo(405);
        assertThat(response.headers().firstValue("Allow")).contains(String.join(", ", allowed));
      }
    }
  }

  @ParameterizedTest
  @MethodSource("rows")
  void rejectsUnknownQueryParameterAndNamesIt(Route route) {
    HttpResponse<String> response =
        send(route.method().name(), path(route.path().toString()) + "?tll=1s");

    assertProblem(response, 400);
    assertThat(json(response).path("detail").asString())
        .contains("'tll'")
        .contains(route.parameters().stream().collect(Collectors.joining(", ")));
  }
}
