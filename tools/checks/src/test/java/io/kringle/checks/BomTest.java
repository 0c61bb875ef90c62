package io.kringle.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks the poms of the published modules against the BOM and Maven Central's requirements. */
final class BomTest {
  /** Leaves out test dependencies, which applications do not resolve. */
  private static final String DEPENDENCY =
      "<dependency>\\s*<groupId>io.kringle</groupId>\\s*<artifactId>([^<]+)</artifactId>"
          + "(?!\\s*<scope>test<)";

  /** The poms of the published libraries, by artifact id. */
  private static final Map<String, String> published = new LinkedHashMap<>();

  @BeforeAll
  static void readPoms() throws IOException {
    for (String module : matches("<module>([^<]+)<", pom("."))) {
      String pom = pom(module);
      if (!module.equals("bom") && !pom.contains("<publish.skip>true<")) {
        published.put(matches("</parent>\\s*<artifactId>([^<]+)<", pom).get(0), pom);
      }
    }
  }

  @Test
  void theBomListsExactlyThePublishedModules() throws IOException {
    assertThat(matches(DEPENDENCY, pom("bom")))
        .contains("kringle-node", "kringle-testing")
        .containsExactlyInAnyOrderElementsOf(published.keySet());
  }

  @Test
  void publishedModulesDependOnlyOnPublishedModules() {
    published.forEach((name, pom) ->
        assertThat(matches(DEPENDENCY, pom)).as(name).isSubsetOf(published.keySet()));
  }

  @Test
  void publishedModulesHaveANameAndADescription() {
    published.forEach((name, pom) -> assertThat(pom).as(name).contains("<name>", "<description>"));
  }

  private static String pom(String module) throws IOException {
    return Files.readString(Checkout.root().resolve(module).resolve("pom.xml"));
  }

  private static List<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }
}
