package io.kringle.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Finding;
import io.kringle.KringleException;
import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the troubleshooting guide with the findings and errors that the code can report. */
@Tag("integration")
final class TroubleshootingDocTest {
  private static final Pattern USE = Pattern.compile("\\bFinding\\.([A-Z_]{2,})\\b");

  /** Returns the text below a heading of the second level. */
  private static String chapter(String title) throws IOException {
    String guide = Files.readString(Checkout.root().resolve("docs/reference/troubleshooting.md"));
    return Stream.of(guide.split("(?m)^## ", -1))
        .filter(chapter -> chapter.startsWith(title + "\n"))
        .findFirst()
        .orElseThrow();
  }

  private static List<String> sections(String title) throws IOException {
    return Stream.of(chapter(title).split("(?m)^### ", -1)).skip(1).toList();
  }

  private static List<String> headings(String title) throws IOException {
    return sections(title).stream().map(text -> text.substring(0, text.indexOf('\n'))).toList();
  }

  @Test
  void everyCodeHasOneSectionAndEverySectionHasACode() throws IOException {
    assertThat(headings("Findings"))
        .containsExactlyInAnyOrderElementsOf(
            Arrays.stream(Finding.values()).map(Finding::code).toList());
  }

  @Test
  void everyKindOfErrorHasASection() throws IOException {
    assertThat(headings("Errors").stream().flatMap(heading -> Stream.of(heading.split(" ", -1))))
        .containsAll(Arrays.stream(KringleException.Kind.values()).map(Enum::name).toList());
  }

  @Test
  void everySectionSaysWhatItMeansWhatToCheckAndWhatToDo() throws IOException {
    for (String chapter : List.of("Findings", "Errors")) {
      assertThat(sections(chapter))
          .allSatisfy(section ->
              assertThat(section)
                  .containsSubsequence("\n\n**Meaning.** ", "\n\n**Check.** ", "\n\n**Action.** "));
    }
  }

  @Test
  void everyFindingIsReportedSomewhere() throws IOException {
    Set<Finding> unused = EnumSet.allOf(Finding.class);
    for (Path file :
        Checkout.files().stream().filter(TroubleshootingDocTest::isMainSource).toList()) {
      USE.matcher(Files.readString(file))
          .results()
          .forEach(use -> unused.removeIf(finding -> finding.name().equals(use.group(1))));
    }
    assertThat(unused).isEmpty();
  }

  private static boolean isMainSource(Path file) {
    String name = Checkout.root().relativize(file).toString().replace('\\', '/');
    return name.contains("/src/main/java/") && name.endsWith(".java");
  }

  @Test
  void theChecklistHasAtMostThirtyLines() throws IOException {
    assertThat(chapter("Checklist for production").lines()).hasSizeBetween(10, 30);
  }
}
