package io.kringle.common.io;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** Deletes directories with all their content. */
public final class FileTrees {
  private FileTrees() {}

  /** Deletes a file or a directory, if it exists. Follows no symbolic link. */
  public static void delete(Path top) throws IOException {
    try (Stream<Path> files = Files.exists(top) ? Files.walk(top) : Stream.empty()) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    }
  }
}
