package io.kringle.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConsoleFilesTest {
  private static final String PAGES = "META-INF/kringle/console-pages";
  private static final String SCRIPT = "META-INF/kringle/console/page.js";

  @TempDir Path directory;

  private URL write(String root, String name, String content) throws IOException {
    Path file = directory.resolve(root).resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, content);
    return directory.resolve(root).toUri().toURL();
  }

  private static String text(ConsoleFiles files, String name) {
    return new String(files.find(name).orElseThrow().bytes(), UTF_8);
  }

  @Test
  void thePageListMergesAllRegistriesWithoutCommentsAndDuplicates() throws IOException {
    URL[] roots = {
      write("a", PAGES, "# Pages\n\n tasks.js \nring.js"), write("b", PAGES, "ring.js\nblobs.js")
    };
    try (URLClassLoader loader = new URLClassLoader(roots, null)) {
      assertThat(text(new ConsoleFiles(loader), "pages.json"))
          .isEqualToIgnoringWhitespace("[\"blobs.js\",\"ring.js\",\"tasks.js\"]");
    }
  }

  @Test
  void anEditOfAFileOutsideAJarShowsAtOnceWithANewTag() throws IOException {
    try (URLClassLoader loader = new URLClassLoader(new URL[] {write("a", SCRIPT, "old")}, null)) {
      ConsoleFiles files = new ConsoleFiles(loader);
      String tag = files.find("page.js").orElseThrow().tag();

      write("a", SCRIPT, "new");

      assertThat(text(files, "page.js")).isEqualTo("new");
      assertThat(files.find("page.js").orElseThrow().tag()).isNotEqualTo(tag);
    }
  }

  @Test
  void theTroubleshootingGuideIsPackaged() {
    ConsoleFiles files = new ConsoleFiles(ConsoleFiles.class.getClassLoader());

    assertThat(text(files, "troubleshooting.md")).contains("\n### node-down\n");
  }

  @ParameterizedTest
  @CsvSource({
    "lib/preact.js, text/javascript",
    "lib/uplot.js, text/javascript",
    "lib/uplot.css, text/css"
  })
  void aLibraryIsReadFromItsJarOnce(String name, String type) {
    ConsoleFiles files = new ConsoleFiles(ConsoleFiles.class.getClassLoader());

    ConsoleFiles.Content content = files.find(name).orElseThrow();

    assertThat(content.type()).startsWith(type);
    assertThat(files.find(name)).containsSame(content);
  }
}
