package io.kringle.testkit;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Halves the startup time of the child JVMs of tests with a class data sharing archive (JEP 310).
 *
 * <p>The system property {@value #TRAINING} names a main class, which is run once with an empty
 * directory as its argument. The classes that it loads are archived in {@code target}. Without the
 * property there is no archive, because building one costs as much as five starts save.
 */
final class SharedClasses {
  private static final String TRAINING = "kringle.test.training";

  private static @Nullable List<String> options;

  private SharedClasses() {}

  /**
   * Returns the options for the class path and the archive. The first call builds the archive.
   *
   * @param java the command and the options that all children share, as newer JVMs demand
   */
  static synchronized List<String> options(List<String> java) {
    if (options == null) {
      String training = System.getProperty(TRAINING, "");
      options =
          training.isEmpty()
              ? List.of("-cp", System.getProperty("java.class.path"))
              : archive(java, training);
    }
    return options;
  }

  private static List<String> archive(List<String> java, String training) {
    // Directories cannot be archived, and an archive applies to a prefix of the class path.
    String jars = join(ChildApplication.CLASS_PATH.stream().filter(SharedClasses::isJar));
    Stream<String> folders = ChildApplication.CLASS_PATH.stream().filter(entry -> !isJar(entry));
    String all = join(Stream.concat(Stream.of(jars), folders));
    Path target = Path.of("target").toAbsolutePath();
    Path list = target.resolve("shared.classlist");
    String archive = "-XX:SharedArchiveFile=" + target.resolve("shared.jsa");
    try {
      Path data = Files.createTempDirectory(target, "training");
      Path log = target.resolve("shared.log");
      run(log, java, "-XX:DumpLoadedClassList=" + list, "-cp", all, training, data.toString());
      run(log, java, "-Xshare:dump", "-XX:SharedClassListFile=" + list, archive, "-cp", jars);
    } catch (IOException failure) {
      throw new UncheckedIOException("cannot build the archive of shared classes", failure);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while archiving classes", interrupted);
    }
    // Relocating the archive costs more than reading it. Warnings must not reach standard output.
    return List.of(
        "-cp",
        all,
        archive,
        "-XX:+UnlockDiagnosticVMOptions",
        "-XX:ArchiveRelocationMode=0",
        "-Xlog:disable",
        "-Xlog:all=warning,cds*=off:stderr");
  }

  private static boolean isJar(String entry) {
    return Files.isRegularFile(Path.of(entry));
  }

  private static String join(Stream<String> entries) {
    return String.join(File.pathSeparator, entries.toList());
  }

  private static void run(Path log, List<String> java, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(java);
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      if (!process.waitFor(10, TimeUnit.MINUTES) || process.exitValue() != 0) {
        throw new IOException("a JVM failed; its output is in " + log);
      }
    } finally {
      process.destroyForcibly();
    }
  }
}
