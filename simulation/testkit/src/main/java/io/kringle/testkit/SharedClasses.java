package io.kringle.testkit;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Speeds up the start of the child JVMs of tests with a class data sharing archive (JEP 310).
 * Loading library classes is a third of a node's startup work. One node lists its loaded classes
 * when it is ready, the archive is built in the background, and later JVMs use it. No JVM waits for
 * the archive or depends on it.
 *
 * <p>The system property {@value #DIRECTORY} gives the location; without it there is no archive.
 * Safe across threads and processes: the creator of the list builds the archive.
 */
final class SharedClasses {
  private static final String DIRECTORY = "kringle.test.shared-classes";

  private final String java;
  private final String classPath;
  private final String jars;
  private final Optional<Path> list;
  private final Optional<Path> archive;

  /** Covers the jars of a class path, because directories cannot be archived. */
  SharedClasses(String java, String classPath) {
    this.java = java;
    List<Path> entries = Arrays.stream(classPath.split(File.pathSeparator)).map(Path::of).toList();
    List<Path> files = entries.stream().filter(Files::isRegularFile).toList();
    jars = joined(files.stream());
    Optional<Path> directory =
        Optional.ofNullable(System.getProperty(DIRECTORY))
            .filter(any -> !files.isEmpty())
            .map(Path::of);
    String name = "libraries-%08x".formatted(state(files).hashCode());
    list = directory.map(in -> in.resolve(name + ".classlist"));
    archive = directory.map(in -> in.resolve(name + ".jsa"));
    // An archive applies to a prefix of the class path.
    Stream<Path> folders = entries.stream().filter(entry -> !files.contains(entry));
    this.classPath =
        directory.isEmpty() ? classPath : joined(Stream.concat(files.stream(), folders));
  }

  private static String joined(Stream<Path> entries) {
    return entries.map(Path::toString).collect(Collectors.joining(File.pathSeparator));
  }

  /** Returns the file attributes that a JVM compares when it opens an archive. */
  private static String state(List<Path> files) {
    return files.stream()
        .map(jar -> jar + " " + jar.toFile().lastModified() + " " + jar.toFile().length())
        .collect(Collectors.joining("\n", Runtime.version() + "\n", ""));
  }

  /**
   * Returns the class path and archive options. They send archive warnings to standard error, so
   * that standard output stays clean.
   */
  List<String> options() {
    List<String> options = new ArrayList<>(List.of("-cp", classPath));
    archive
        .filter(Files::exists)
        .ifPresent(
            made ->
                options.addAll(
                    List.of(
                        "-XX:SharedArchiveFile=" + made,
                        "-Xlog:disable",
                        "-Xlog:all=warning:stderr")));
    return options;
  }

  /** Returns the options that list classes for {@link #archive}. Only the first JVM gets any. */
  List<String> listing() {
    return list.filter(SharedClasses::isFirst)
        .map(file -> List.of("-XX:DumpLoadedClassList=" + file))
        .orElse(List.of());
  }

  private static boolean isFirst(Path list) {
    try {
      Files.createDirectories(list.toAbsolutePath().getParent());
      Files.createFile(list);
      return true;
    } catch (FileAlreadyExistsException other) {
      return false;
    } catch (IOException cannot) {
      throw new UncheckedIOException(
          "cannot write the list of classes for class data sharing to " + list, cannot);
    }
  }

  /**
   * Starts building the archive from the current list. {@code common} must be the options of all
   * JVMs that use it, because newer JVMs reject a mismatch.
   */
  void archive(List<String> common) {
    Path made = archive.orElseThrow();
    Path unfinished = Path.of(made + ".unfinished");
    Path whole = Path.of(made + ".classlist");
    try {
      // The JVM that lists may be in the middle of a line.
      String listed = Files.readString(list.orElseThrow(), StandardCharsets.ISO_8859_1);
      String lines = listed.substring(0, listed.lastIndexOf('\n') + 1);
      Files.writeString(whole, lines, StandardCharsets.ISO_8859_1);
      List<String> command = new ArrayList<>(List.of(java));
      command.addAll(common);
      command.addAll(
          List.of(
              "-Xshare:dump",
              "-XX:SharedClassListFile=" + whole,
              "-XX:SharedArchiveFile=" + unfinished,
              "-cp",
              jars));
      Process dump =
          new ProcessBuilder(command)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      Thread waiting = new Thread(() -> finish(dump, unfinished, made), "shared classes");
      waiting.setDaemon(true);
      waiting.start();
    } catch (IOException cannot) {
      throw new UncheckedIOException(
          "cannot create the class data sharing archive " + made, cannot);
    }
  }

  private static void finish(Process dump, Path unfinished, Path made) {
    try {
      if (dump.onExit().join().exitValue() == 0) {
        Files.move(unfinished, made, StandardCopyOption.ATOMIC_MOVE);
      }
    } catch (IOException cannot) {
      throw new UncheckedIOException("cannot save the class data sharing archive " + made, cannot);
    }
  }
}
