package io.kringle.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Every scenario gives the trace that is written in its file. When a change of the code is meant to
 * change traces, {@code mvn test -pl simulation/workloads -am -Dtest=ScenarioTest
 * -Dkringle.scenarios=write -Dsurefire.failIfNoSpecifiedTests=false} writes them anew.
 */
@Tag("long")
final class ScenarioTest {
  private static final Path FILES =
      Checkout.root().resolve("simulation/workloads/src/test/scenarios");

  /** More than that is not read. */
  private static final int MAX_LINES = 80;

  @TestFactory
  List<DynamicTest> scenarios() throws IOException {
    try (Stream<Path> files = Files.list(FILES)) {
      List<Path> all = files.sorted().toList();
      assertThat(all).hasSizeGreaterThan(10);
      return all.stream()
          .map(file ->
              DynamicTest.dynamicTest(
                  file.getFileName().toString(), file.toUri(), () -> verify(file)))
          .toList();
    }
  }

  /** The examples in the instructions are copies of a scenario that is run here. */
  @Test
  void documentedExamplesMatchScenarioFile() throws IOException {
    List<String> lines = Files.readAllLines(FILES.resolve("election.txt"));
    List<String> commands = lines.stream().dropWhile(line -> line.startsWith("#")).toList();

    assertThat(Checkout.root().resolve("docs/internals/how-to-add.md"))
        .content()
        .contains(on("    ", lines));
    assertThat(
            Checkout.root()
                .resolve(
                    "simulation/workloads/src/test/java/io/kringle/sim/scenario/Scenario.java"))
        .content()
        .contains(on(" * ", commands));
  }

  private static String on(String margin, List<String> lines) {
    return lines.stream()
        .map(line -> (margin + line).stripTrailing())
        .collect(Collectors.joining("\n", "\n", "\n"));
  }

  private static void verify(Path file) throws IOException {
    String name = file.getFileName().toString();
    if ("write".equals(System.getProperty("kringle.scenarios"))) {
      Files.write(file, new Scenario(name, Files.readAllLines(file)).replay());
    }
    List<String> lines = Files.readAllLines(file);
    new Scenario(name, lines).verify();
    assertThat(lines).as(name).hasSizeLessThanOrEqualTo(MAX_LINES);
    assertThat(lines.stream().takeWhile(line -> line.startsWith("#")))
        .as("%s begins by what it shows, and names an invariant or a chapter", name)
        .anyMatch(line -> line.contains("docs/"));
  }
}
