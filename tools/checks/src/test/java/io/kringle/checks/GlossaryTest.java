package io.kringle.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the glossary is sorted and defines only terms that are in use. */
@Tag("long")
final class GlossaryTest {
  private static final Path GLOSSARY = Checkout.root().resolve("docs/glossary.md");

  /** Between the words of a name such as {@code LeafSet}. */
  private static final Pattern HUMP = Pattern.compile("(?<=[a-z])(?=[A-Z])");

  private static final Pattern NO_LETTERS = Pattern.compile("[^a-z]+");

  @Test
  void everyGlossaryTermIsUsed() throws IOException {
    String text = text();
    List<String> words = rows().stream().flatMap(GlossaryTest::words).toList();

    assertThat(words).hasSizeGreaterThan(30).allMatch(word -> isIn(text, word));
  }

  @Test
  void termMatchesInIdentifiersButNotInsideOtherWords() {
    String text = normal(" The LeafSets of a node ");

    assertThat(List.of("leaf set", "node")).allMatch(word -> isIn(text, word));
    assertThat(List.of("set of", "no", "arc")).noneMatch(word -> isIn(text, word));
  }

  @Test
  void theWordsAreInAlphabeticalOrder() throws IOException {
    assertThat(rows()).isSorted();
  }

  /** The first cell of each row. */
  private static List<String> rows() throws IOException {
    return Files.readAllLines(GLOSSARY).stream()
        .filter(line -> line.startsWith("| "))
        .skip(1)
        .map(line -> line.split("\\|", 3)[1].strip())
        .toList();
  }

  /** Returns the terms of a row, without qualifiers in parentheses. */
  private static Stream<String> words(String cell) {
    return Stream.of(cell.replaceAll(" \\(.*\\)", "").split(", ", -1));
  }

  private static boolean isIn(String text, String word) {
    String plain = normal(word).strip();
    return text.contains(" " + plain + " ") || text.contains(" " + plain + "s ");
  }

  private static String normal(String text) {
    String apart = HUMP.matcher(text).replaceAll(" ").toLowerCase(Locale.ROOT);
    return NO_LETTERS.matcher(apart).replaceAll(" ");
  }

  /** All sources, and all documents but the glossary. */
  private static String text() throws IOException {
    StringBuilder text = new StringBuilder();
    for (Path file : Checkout.files().stream().filter(GlossaryTest::isText).toList()) {
      text.append(' ').append(normal(Files.readString(file))).append(' ');
    }
    return text.toString();
  }

  private static boolean isText(Path file) {
    String name = file.toString();
    return (name.endsWith(".java") || name.endsWith(".md")) && !file.equals(GLOSSARY);
  }
}
