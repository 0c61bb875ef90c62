package io.kringle.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Checkout;
import io.kringle.workloads.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Lists that are kept by hand agree with what they list. */
final class ProjectFilesTest {
  private static final Path ROOT = Checkout.root();
  private static final String STAGE_IN_HELP = "(?m)^  ([a-z-]+)  +\\w";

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

  /** The script takes the stages of each tier from its help. */
  @Test
  void everyStageIsInATier() throws IOException {
    assertThat(matches(".ci/run", "(?m)^stage_([\\w-]+)\\(\\)"))
        .contains("verify")
        .isEqualTo(matches(".ci/run", STAGE_IN_HELP));
  }

  @Test
  void workflowRunsEveryNightlyStage() throws IOException {
    String nightly = matches(".ci/run", "(?s)With \"nightly\"(.*?)\nEND").get(0);

    assertThat(matches(".github/workflows/ci.yml", "(?m)^ {10}- ([a-z-]+)$"))
        .contains("fault-test")
        .isEqualTo(matchesIn(nightly, STAGE_IN_HELP));
  }

  @Test
  void everySimulationRunsForEachChangeAndEachNight() throws IOException {
    List<String> simulated = matches(".ci/run", " ([a-z]+):\\d+\\b");

    assertThat(Workloads.ALL)
        .allSatisfy(each -> assertThat(simulated).filteredOn(each.name()::equals).hasSize(2));
  }

  /** A misspelled tag would put a slow test into the first tier. */
  @Test
  void everyTagNamesATier() throws IOException {
    Set<String> tags = new TreeSet<>();
    for (Path file : Checkout.files()) {
      if (file.toString().endsWith(".java")) {
        tags.addAll(matchesIn(Files.readString(file), "(?m)^ *@[\\w.]*Tag\\(\"(.*)\"\\)"));
      }
    }

    assertThat(tags).containsExactly("integration", "long");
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
    return matchesIn(Files.readString(ROOT.resolve(file)), regex);
  }

  private static List<String> matchesIn(String text, String regex) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }
}
