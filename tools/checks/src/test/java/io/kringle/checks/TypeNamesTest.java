package io.kringle.checks;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that the name of a type in the main code has one meaning. Nested types may share a name,
 * such as {@code Get} in several protocols, unless the glossary reserves the word.
 */
@Tag("long")
final class TypeNamesTest {
  /** Words that fit almost anything, and that the glossary gives one meaning. */
  private static final Set<String> RESERVED = Set.of("Call", "Turn");

  private static final Pattern DECLARATION =
      Pattern.compile(
          "^( *)(?:[a-z-]+ )*(?:class|record|interface|enum) ([A-Z]\\w*)", Pattern.MULTILINE);

  private record Declaration(String name, boolean isNested, String file) {}

  @Test
  void topLevelNamesAndReservedWordsNameOneTypeEach() throws IOException {
    List<Declaration> all = new ArrayList<>();
    for (Path file : Checkout.files()) {
      String name = Checkout.root().relativize(file).toString().replace('\\', '/');
      if (isLibrarySource(name)) {
        all.addAll(declarations(name, Files.readString(file)));
      }
    }

    assertThat(all).hasSizeGreaterThan(1_000);
    assertThat(ambiguous(all)).as("names that must say more").isEmpty();
  }

  @Test
  void onlyNestedTypesWithUnreservedNamesMayShareAName() {
    String source =
        """
        public final class Queue {
          private record Turn(int number) {}
          record Get() {}
        }
        """;
    List<Declaration> all = new ArrayList<>(declarations("a", source));
    assertThat(ambiguous(all)).isEmpty();

    all.addAll(declarations("b", source));
    assertThat(ambiguous(all)).containsOnlyKeys("Queue", "Turn");
  }

  /** Samples and benchmarks are programs of their own, with their own vocabulary. */
  private static boolean isLibrarySource(String file) {
    return file.contains("/src/main/java/")
        && file.endsWith(".java")
        && !file.startsWith("samples/")
        && !file.startsWith("tools/")
        && !file.contains("target/");
  }

  private static List<Declaration> declarations(String file, String source) {
    return DECLARATION
        .matcher(source)
        .results()
        .map(match -> new Declaration(match.group(2), !match.group(1).isEmpty(), file))
        .toList();
  }

  /** Returns the files that declare each name that is used more often than it may be. */
  private static Map<String, List<String>> ambiguous(List<Declaration> all) {
    Map<String, List<String>> files =
        all.stream()
            .filter(type -> !type.isNested() || RESERVED.contains(type.name()))
            .collect(
                groupingBy(Declaration::name, TreeMap::new, mapping(Declaration::file, toList())));
    files.values().removeIf(each -> each.size() == 1);
    return files;
  }
}
