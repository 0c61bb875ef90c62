package io.kringle.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Lists that are kept by hand agree with what they list. */
final class ProjectFilesTest {
  private static final Path ROOT = Checkout.root();

  @Test
  void indexListsEveryDecisionRecordWithItsTitleAndStatus() throws IOException {
    Path folder = ROOT.resolve("docs/internals/adr");
    String index = Files.readString(folder.resolve("README.md"));
    try (Stream<Path> files = Files.list(folder)) {
      for (Path record : files.filter(file -> !file.endsWith("README.md")).toList()) {
        String[] heading = Files.readAllLines(record).get(0).substring(2).split("\\. ", 2);
        String row = "| %s | [%s](%s) | ".formatted(heading[0], heading[1], record.getFileName());
        assertThat(index)
            .containsPattern(Pattern.quote(row) + "(accepted|(amended|superseded) by \\d+)");
      }
    }
  }

  @Test
  void workflowAndHelpNameEveryStage() throws IOException {
    List<String> stages = matches(".ci/run", "(?m)^stage_([\\w-]+)\\(\\)");

    assertThat(stages).contains("verify");
    assertThat(matches(".ci/run", "(?m)^  ([a-z-]+)  +[a-z]")).isEqualTo(stages);
    assertThat(matches(".github/workflows/ci.yml", "stage: \\[(.*)]"))
        .containsExactly(String.join(", ", stages));
  }

  /** The bundle is the exception: it is the artifact {@code kringle-node}. */
  @Test
  void artifactsAreNamedAfterTheirFolders() throws IOException {
    List<String> modules = matches("pom.xml", "<module>(.*)</module>");

    assertThat(modules).contains("node/bundle");
    for (String module : modules) {
      String artifact = matches(module + "/pom.xml", "(?m)^  <artifactId>(.*)</").get(0);
      String folder = module.equals("node/bundle") ? "node" : module;
      assertThat(artifact)
          .isIn(
              "kringle-" + folder.substring(folder.lastIndexOf('/') + 1),
              "kringle-" + folder.replace('/', '-'));
    }
  }

  private static List<String> matches(String file, String regex) throws IOException {
    return Pattern.compile(regex)
        .matcher(Files.readString(ROOT.resolve(file)))
        .results()
        .map(match -> match.group(1))
        .toList();
  }
}
