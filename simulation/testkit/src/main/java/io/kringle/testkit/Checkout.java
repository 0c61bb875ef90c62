package io.kringle.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Locates the project's source directory, for tests that read its files. */
public final class Checkout {
  private Checkout() {}

  /** Returns the directory of the parent pom, from any working directory below it. */
  public static Path root() {
    for (Path folder = Path.of("").toAbsolutePath(); folder != null; folder = folder.getParent()) {
      if (Files.isDirectory(folder.resolve(".mvn"))) {
        return folder;
      }
    }
    throw new IllegalStateException(
        "cannot find the project's root directory: no parent of the working directory contains"
            + " .mvn");
  }

  /** Returns all files of the project, without build output, which changes while tests run. */
  public static List<Path> files() throws IOException {
    return files(root());
  }

  private static List<Path> files(Path folder) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> entries = Files.list(folder)) {
      for (Path entry : entries.sorted().toList()) {
        if (Stream.of("target", ".git", "node_modules").noneMatch(entry::endsWith)) {
          found.addAll(Files.isDirectory(entry) ? files(entry) : List.of(entry));
        }
      }
    }
    return found;
  }
}
