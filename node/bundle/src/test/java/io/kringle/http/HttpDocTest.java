package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.http.route.Route;
import io.kringle.testkit.Checkout;
import io.kringle.testkit.GeneratedTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * {@code docs/reference/http.md} has the rows of {@link RouteTable}. {@code -Dkringle.golden=write}
 * writes them anew.
 */
class HttpDocTest {
  private static final Path DOCUMENT = Checkout.root().resolve("docs/reference/http.md");

  private static List<String> expected() {
    List<String> rows =
        new ArrayList<>(
            List.of(
                "| route | description | role | parameters | statuses |", "|---|---|---|---|---|"));
    for (Route route : RouteTable.ROUTES) {
      rows.add(
          "| `%s %s` | %s | %s | %s | %s%s |"
              .formatted(
                  route.method().name(),
                  route.path(),
                  route.description(),
                  route.permission().isAnonymous()
                      ? "no token"
                      : route.permission().roles().stream()
                          .map(role -> "`" + role + "`")
                          .collect(Collectors.joining(", ")),
                  route.parameters().stream()
                      .map(name -> "`" + name + "`")
                      .collect(Collectors.joining(", ")),
                  route.statuses().stream().map(String::valueOf).collect(Collectors.joining(", ")),
                  route.isStream() ? " and events" : ""));
    }
    return rows;
  }

  @Test
  void theTableListsEveryRoute() throws IOException {
    List<String> expected = expected();

    assertThat(GeneratedTable.read(DOCUMENT, expected)).isEqualTo(expected);
  }

  @Test
  void documentListsAllCommonStatusCodes() throws IOException {
    assertThat(Files.readAllLines(DOCUMENT))
        .filteredOn(line -> line.matches("\\| \\d{3} \\|.*"))
        .extracting(line -> Integer.valueOf(line.substring(2, 5)))
        .isEqualTo(Route.COMMON_STATUSES);
  }

  /** The sections that the rows link to exist. */
  @Test
  void everyLinkOfARowHasItsSection() throws IOException {
    List<String> lines = Files.readAllLines(DOCUMENT);
    List<String> anchors =
        lines.stream()
            .filter(line -> line.startsWith("#"))
            .map(line -> line.replaceFirst("^#+ ", "").toLowerCase(Locale.ROOT))
            .map(heading -> "(#" + heading.replace(' ', '-') + ")")
            .toList();
    for (Route route : RouteTable.ROUTES) {
      int link = route.description().indexOf("(#");
      if (link >= 0) {
        assertThat(anchors)
            .contains(
                route.description().substring(link, route.description().indexOf(')', link) + 1));
      }
    }
  }
}
