package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.fixtures.GatewayFixture;
import java.net.URI;
import java.net.http.HttpResponse;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The pages that the features add to the web console. */
@Tag("integration")
final class ConsolePagesTest extends GatewayFixture {
  private static final Pattern REFERENCE =
      Pattern.compile("(?:from '|src=\"|href=\")((?:\\.\\.?/|/console/)[^'\"]+)");

  private static void visit(URI file, Set<String> visited) {
    if (visited.add(file.getPath())) {
      HttpResponse<String> response = get(file.getPath());
      assertThat(response.statusCode()).as(file.getPath()).isEqualTo(200);
      for (Matcher reference = REFERENCE.matcher(response.body()); reference.find(); ) {
        visit(file.resolve(reference.group(1)), visited);
      }
    }
  }

  @Test
  void everyFileThatAPageNeedsIsServed() {
    Set<String> visited = new HashSet<>();
    visit(URI.create("/"), visited);
    for (JsonNode page : json(get("/console/pages.json"))) {
      visit(URI.create("/console/pages/" + page.asString()), visited);
    }

    assertThat(visited)
        .contains("/console/lib/preact.js", "/console/lib/uplot.js", "/console/pages/keys.js");
  }
}
