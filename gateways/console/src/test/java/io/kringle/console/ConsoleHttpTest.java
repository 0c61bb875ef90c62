package io.kringle.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.fixtures.GatewayFixture;
import java.net.URI;
import java.net.http.HttpRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The files of the web console. What they do in a browser is tested in {@code tools/browser}. */
@Tag("integration")
final class ConsoleHttpTest extends GatewayFixture {
  @Test
  void thePolicyForbidsInlineScriptsAndOtherOrigins() {
    assertThat(get("/").headers().firstValue("Content-Security-Policy").orElse(""))
        .contains("default-src 'none'", "script-src 'self';", "frame-ancestors 'none'")
        .doesNotContain("unsafe");
  }

  @Test
  void anUnchangedFileIsNotSentAgain() {
    String tag = tag(get("/console/shell.js"));

    assertThat(send(at("/console/shell.js").header("If-None-Match", tag)).statusCode())
        .isEqualTo(304);
    assertThat(send(at("/console/api.js").header("If-None-Match", tag)).statusCode())
        .isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "absent.js",
        "pages",
        "../console/api.js",
        "..%2Fconsole%2Fapi.js",
        "../meters.properties"
      })
  void nothingElseOnTheClassPathIsServed(String name) {
    assertProblem(get("/console/" + name), 404);
  }

  @Test
  void aSettingDisablesTheConsole() {
    try (Kringle plain =
        Kringle.builder().http("127.0.0.1:0").set("http-gateway.console", false).startAndWait()) {
      URI root = URI.create("http://" + plain.httpEndpoint().orElseThrow() + "/");

      assertProblem(send(HttpRequest.newBuilder(root)), 404);
      assertProblem(send(HttpRequest.newBuilder(root.resolve("console/shell.js"))), 404);
    }
  }

  @Test
  void withoutTokensTheCallerHasEveryRole() {
    JsonNode caller = json(get("/v1/whoami"));

    assertThat(caller.path("open").asBoolean()).isTrue();
    assertThat(caller.path("roles")).extracting(JsonNode::asString).contains("admin");
  }
}
