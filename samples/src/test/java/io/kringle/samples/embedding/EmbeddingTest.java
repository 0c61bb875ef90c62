package io.kringle.samples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.spi.SLF4JServiceProvider;

/**
 * Checks what a dependency on {@code kringle-node} brings in: a node and the SLF4J API, but nothing
 * that only the command line, tests or benchmarks need.
 */
@Tag("integration")
final class EmbeddingTest {
  /** The libraries that this module adds for itself: a logging backend, and rate limits. */
  private static final String OWN = "(slf4j-simple|kringle-bucket4j|bucket4j_).*";

  @TempDir Path folder;

  /** Reads the runtime class path that Maven resolved for this module. */
  private static List<Path> libraries() throws IOException {
    String resolved = Files.readString(Path.of("target/runtime-classpath.txt")).strip();
    return Arrays.stream(resolved.split(File.pathSeparator))
        .map(Path::of)
        .filter(library -> !library.getFileName().toString().matches(OWN))
        .toList();
  }

  @Test
  void singleArtifactProvidesNodeAndNoOtherKringleModules() throws IOException {
    Set<String> packages = new TreeSet<>();
    Set<String> files = new TreeSet<>();
    for (Path library : libraries()) {
      for (String file : files(library)) {
        files.add(file);
        if (file.endsWith(".class") && file.contains("/")) {
          packages.add(file.substring(0, file.lastIndexOf('/')).replace('/', '.'));
        }
      }
    }

    assertThat(packages)
        .contains("io.kringle", "io.kringle.node", "io.kringle.http", "org.slf4j")
        .noneMatch(name -> name.matches("io\\.kringle\\.(cli|sim|testing|testkit|bench)\\b.*"))
        .noneMatch(name -> name.matches("(ch\\.qos\\.logback|org\\.slf4j\\.simple|picocli)\\b.*"))
        .noneMatch(name -> name.matches("org\\.apache\\.log.*|tools\\.jackson.*\\.csv\\b.*"));
    assertThat(files)
        .contains("reference.conf", "io/kringle/storage/memory/MemoryStorage.class")
        .noneMatch(name -> name.matches("(.*/)?Simulated[^/]*\\.class"))
        .noneMatch(name -> name.matches("(logback|log4j)[^/]*"))
        .doesNotContain("application.conf", "logging.properties");
  }

  /** Lists the relative paths of the files in a jar or class directory. */
  private static List<String> files(Path library) throws IOException {
    if (Files.isDirectory(library)) {
      return below(library);
    }
    try (FileSystem jar = FileSystems.newFileSystem(library)) {
      return below(jar.getPath("/"));
    }
  }

  private static List<String> below(Path top) throws IOException {
    try (Stream<Path> files = Files.walk(top)) {
      return files
          .filter(Files::isRegularFile)
          .map(file -> top.relativize(file).toString().replace(File.separatorChar, '/'))
          .toList();
    }
  }

  @Test
  @Tag("long")
  void hostApplicationChoosesLoggingBackend() throws IOException, InterruptedException {
    Path services = Files.createDirectories(folder.resolve("META-INF/services"));
    Files.writeString(
        services.resolve(SLF4JServiceProvider.class.getName()), PrintingLogs.class.getName());

    List<String> said = runHost();

    assertThat(said)
        .anyMatch(line -> line.startsWith("logs with " + PrintingLogs.class.getName()))
        .contains("read hello")
        .anyMatch(line -> line.startsWith("refused cannot serve HTTP on 127.0.0.1:"))
        .anyMatch(line -> line.contains("of io.kringle.events: ring-joined"));
  }

  @Test
  @Tag("long")
  void worksWithoutLoggingBackend() throws IOException, InterruptedException {
    assertThat(runHost()).contains("read hello");
  }

  /** Runs the application on the runtime class path plus {@code folder}. */
  private List<String> runHost() throws IOException, InterruptedException {
    List<String> path = new ArrayList<>(List.of(folder.toString(), "target/test-classes"));
    libraries().forEach(library -> path.add(library.toString()));
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx256m"));
    command.addAll(List.of("-cp", String.join(File.pathSeparator, path)));
    command.add(HostApplication.class.getName());
    Path output = folder.resolve("output");
    Process host =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    host.waitFor();
    return Files.readAllLines(output, StandardCharsets.UTF_8);
  }
}
