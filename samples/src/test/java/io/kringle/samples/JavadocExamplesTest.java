package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the examples in the Javadoc of the API, and requires one at each entry point. */
@Tag("integration")
class JavadocExamplesTest {
  private static final Path API =
      Path.of("").toAbsolutePath().getParent().resolve("api/src/main/java/io/kringle");
  private static final Pattern EXAMPLE = Pattern.compile("(?s)<pre>\\{@code\n(.*?)}</pre>");

  /** Named like entry points, but only thrown or caught. */
  private static final Set<String> NO_ENTRY_POINTS = Set.of("KringleException.java");

  /** An example is a method body. The field lets it use {@code node}, or declare its own. */
  private static final String TEMPLATE =
      """
      import static java.nio.charset.StandardCharsets.UTF_8;
      import io.kringle.*;
      import java.nio.file.*;
      import java.time.*;
      import java.util.*;
      import java.util.concurrent.*;
      class %s {
        Kringle node;
        void example() throws Exception {
      %s
        }
      }
      """;

  @TempDir Path classes;

  private static List<Path> sources() throws IOException {
    try (Stream<Path> files = Files.list(API)) {
      return files.filter(file -> file.toString().endsWith(".java")).sorted().toList();
    }
  }

  private static JavaFileObject unit(String name, String example) {
    String code = TEMPLATE.formatted(name, example.replaceAll("(?m)^ *\\* ?", ""));
    return new SimpleJavaFileObject(
        URI.create("string:///" + name + ".java"), JavaFileObject.Kind.SOURCE) {
      @Override
      public CharSequence getCharContent(boolean ignoreEncodingErrors) {
        return code;
      }
    };
  }

  /** Returns the compiler's errors, or the empty string. */
  private String errors(List<JavaFileObject> units) {
    StringWriter output = new StringWriter();
    List<String> options =
        List.of(
            "-proc:none", "-d", classes.toString(), "-cp", System.getProperty("java.class.path"));
    boolean compiled =
        ToolProvider.getSystemJavaCompiler()
            .getTask(output, null, null, options, null, units)
            .call();
    return compiled ? "" : output.toString();
  }

  @Test
  void everyExampleCompiles() throws IOException {
    List<JavaFileObject> units = new ArrayList<>();
    for (Path source : sources()) {
      String type = source.getFileName().toString().replace(".java", "").replace('-', '_');
      EXAMPLE
          .matcher(Files.readString(source))
          .results()
          .forEach(example -> units.add(unit(type + "Example" + units.size(), example.group(1))));
    }

    assertThat(units).hasSizeGreaterThan(10);
    assertThat(errors(units)).isEmpty();
  }

  @Test
  void aWrongExampleIsDetected() {
    assertThat(errors(List.of(unit("Wrong", " * node.store().fetch(\"key\");")))).contains("fetch");
  }

  @Test
  void everyEntryPointHasAnExample() throws IOException {
    List<String> without = new ArrayList<>();
    for (Path source : sources()) {
      String name = source.getFileName().toString();
      if (name.startsWith("Kringle")
          && !NO_ENTRY_POINTS.contains(name)
          && !EXAMPLE.matcher(Files.readString(source)).find()) {
        without.add(name);
      }
    }

    assertThat(without).isEmpty();
  }
}
