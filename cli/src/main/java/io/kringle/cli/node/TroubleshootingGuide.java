package io.kringle.cli.node;

import io.kringle.Finding;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Points the user to the section of the installed troubleshooting guide for a problem. */
final class TroubleshootingGuide {
  private static final String NAME = "docs/reference/troubleshooting.md";

  /** The jars lie in {@code lib/} of the archive, or in {@code cli/target/} of a checkout. */
  private static final int MAX_DEPTH = 4;

  private TroubleshootingGuide() {}

  /** Returns the place of the section for each code in the lines, in their order. */
  static Map<String, String> sections(Stream<String> lines) {
    String firstJar = System.getProperty("java.class.path", "").split(File.pathSeparator, -1)[0];
    String guide = find(Path.of(firstJar));
    Map<String, String> sections = new LinkedHashMap<>();
    lines
        .flatMap(line -> Finding.of(line).stream())
        .forEach(finding -> sections.put(finding.code(), guide + "#" + finding.code()));
    return sections;
  }

  /** Returns the path of the guide near a jar, or its name in the archive if it is not there. */
  static String find(Path jar) {
    return Stream.iterate(jar.toAbsolutePath().normalize(), path -> path != null, Path::getParent)
        .limit(MAX_DEPTH + 1)
        .map(directory -> directory.resolve(NAME))
        .filter(Files::isRegularFile)
        .map(Path::toString)
        .findFirst()
        .orElse(NAME);
  }
}
