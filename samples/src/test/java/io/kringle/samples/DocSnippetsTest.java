package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that every Java snippet in the documents comes from a sample or its test. */
class DocSnippetsTest {
  private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
  private static final Pattern SNIPPET = Pattern.compile("(?s)```java\n(.*?)```");

  private static List<Path> files(String folder, String end) throws IOException {
    try (Stream<Path> files = Files.walk(ROOT.resolve(folder))) {
      return files.filter(file -> file.toString().endsWith(end)).toList();
    }
  }

  /** Removes white space, because the documents format code differently. */
  private static String dense(String code) {
    return code.replaceAll("\\s+", "");
  }

  @Test
  void everySnippetComesFromASample() throws IOException {
    StringBuilder samples = new StringBuilder();
    List<Path> sources = new ArrayList<>(files("samples", ".java"));
    sources.addAll(files("simulation/testing/src/test/java/io/kringle/testing/example", ".java"));
    for (Path file : sources) {
      samples.append(dense(Files.readString(file)));
    }
    List<Path> documents = new ArrayList<>(files("docs", ".md"));
    documents.add(ROOT.resolve("README.md"));
    int count = 0;
    for (Path document : documents) {
      for (String snippet :
          SNIPPET.matcher(Files.readString(document)).results().map(all -> all.group(1)).toList()) {
        assertThat(samples).as("%s", document).contains(dense(snippet));
        count++;
      }
    }
    assertThat(count).isGreaterThan(5);
  }
}
