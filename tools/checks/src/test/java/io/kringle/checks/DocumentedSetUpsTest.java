package io.kringle.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** No set-up that users are shown for several machines has a node that founds a second ring. */
final class DocumentedSetUpsTest {
  private static final Path ROOT = Checkout.root();

  /** An address of a ring's node that other machines can reach, or a seed list in a template. */
  private static final Pattern REMOTE =
      Pattern.compile(
          "(?i)(?<!flood-|grpc[._])(seeds|listen|advertise)[\\s=:(\\[\",]+(value: \")?"
              + "(?!127\\.|localhost)([\\w.$()-]+:\\d{4}|\\{\\{)");

  private static final Pattern CLIENT =
      Pattern.compile("(?i)--client|\\.client\\(\\)|client\\W+(value\\W+)?true");
  private static final Pattern QUORUM =
      Pattern.compile("(?i)expect[\\s=:(\",]+(value: \")?([2-9]|\\{\\{)");
  private static final Pattern ALONE =
      Pattern.compile("(?i)may.?start.?ring[\\s=:(\",]+(value: \")?true|none on the first");

  /** A command or a builder that gives a node an address which other machines can reach. */
  private static final Pattern EXPOSED =
      Pattern.compile("(--|\\.)(listen|advertise)[ =(\"]+(?!127\\.|localhost)[\\w.]+:\\d{4}");

  /** Returns the sections of the guides, and the samples and deployment files as a whole. */
  private static List<String> setUps() throws IOException {
    List<String> all = new ArrayList<>();
    for (String start : List.of("README.md", "docs", "samples", "tools/dist/src/main/dist")) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(start))) {
        for (Path file : files.filter(DocumentedSetUpsTest::isShown).toList()) {
          String text = Files.readString(file);
          Stream.of(
                  file.toString().endsWith(".md") ? text.split("\n(?=##+ )") : new String[] {text})
              .forEach(part -> all.add(ROOT.relativize(file) + ": " + part));
        }
      }
    }
    return all;
  }

  private static boolean isShown(Path file) {
    String path = ROOT.relativize(file).toString();
    return path.matches(".*\\.(md|java|ya?ml|conf|properties|service)")
        && !path.matches(".*/(internals|target|test)/.*");
  }

  private static boolean showsRemoteMember(String text) {
    return Stream.of(text.split("\n\n"))
        .anyMatch(part -> REMOTE.matcher(part).find() && !CLIENT.matcher(part).find());
  }

  private static String title(String text) {
    return text.lines().findFirst().orElseThrow();
  }

  @Test
  void membersOnSeveralMachinesFoundTheirRingOnce() throws IOException {
    List<String> remote =
        setUps().stream().filter(DocumentedSetUpsTest::showsRemoteMember).toList();

    assertThat(remote)
        .map(text -> text.substring(0, text.indexOf(':')))
        .contains(
            "docs/guides/getting-started.md",
            "docs/guides/security.md",
            "tools/dist/src/main/dist/deploy/kubernetes.yaml",
            "tools/dist/src/main/dist/deploy/examples/embedded.yaml");
    assertThat(
            remote.stream().filter(QUORUM.asPredicate().negate()).map(DocumentedSetUpsTest::title))
        .isEmpty();
  }

  /** The rest of its section cannot make up for that: readers copy the command. */
  @Test
  void everyCommandThatExposesANodeNamesItsSeeds() throws IOException {
    assertThat(
            setUps().stream()
                .filter(text -> title(text).contains(".md: "))
                .flatMap(text -> text.replaceAll("\\\\\n|\n *(?=\\.\\w+\\()", " ").lines())
                .filter(EXPOSED.asPredicate()))
        .isNotEmpty()
        .allSatisfy(command -> assertThat(command).containsPattern("(--|\\.)seeds"));
  }

  @Test
  void noExampleTellsOneNodeToFoundByItself() throws IOException {
    assertThat(setUps().stream().filter(ALONE.asPredicate()).map(DocumentedSetUpsTest::title))
        .isEmpty();
  }
}
