package io.kringle.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * No package imports one that is built on it, not even for a link in a comment. Such an import is
 * not in the classes, so {@link LayersTest} does not see it.
 */
final class ImportsTest {
  private static final Pattern PACKAGE = Pattern.compile("(?m)^package ([\\w.]+);");
  private static final Pattern IMPORT =
      Pattern.compile("(?m)^import (?:static )?(io\\.kringle[a-z0-9_.]*)\\.[A-Z*]");

  @Test
  void noPackagesImportEachOther() throws IOException {
    Map<String, Set<String>> imports = new TreeMap<>();
    try (Stream<Path> modules = Files.walk(Checkout.root(), 2)) {
      for (Path module : modules.toList()) {
        Path sources = module.resolve("src/main/java");
        if (Files.isDirectory(sources)) {
          addImports(sources, imports);
        }
      }
    }

    assertThat(imports.get("io.kringle.node")).contains("io.kringle", "io.kringle.ring");
    assertThat(Cycles.in(imports)).isEmpty();
  }

  @Test
  void anImportForACommentIsCaught() throws IOException {
    Map<String, Set<String>> imports = new TreeMap<>();
    Path knot = Checkout.root().resolve("tools/checks/src/test/java/io/kringle/checks/knot");
    for (String part : List.of("lower", "upper")) {
      addImports(knot.resolve(part), imports);
    }

    assertThat(Cycles.in(imports))
        .containsExactly(Set.of("io.kringle.checks.knot.lower", "io.kringle.checks.knot.upper"));
  }

  /** Adds the packages that each package in a folder of sources imports from. */
  private static void addImports(Path sources, Map<String, Set<String>> imports)
      throws IOException {
    try (Stream<Path> files = Files.walk(sources)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
        String source = Files.readString(file);
        Matcher name = PACKAGE.matcher(source);
        assertThat(name.find()).as("a package in %s", file).isTrue();
        Set<String> known = imports.computeIfAbsent(name.group(1), key -> new TreeSet<>());
        IMPORT.matcher(source).results().forEach(each -> known.add(each.group(1)));
        known.remove(name.group(1));
      }
    }
  }
}
