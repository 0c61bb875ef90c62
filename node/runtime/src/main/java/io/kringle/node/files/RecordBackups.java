package io.kringle.node.files;

import io.kringle.common.io.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps a node's discarded data in backup directories, for an operator to examine. The directories
 * are {@code records.aside-1}, {@code records.aside-2} and so on. The latest {@value #KEPT} are
 * retained.
 */
record RecordBackups(Path directory) {
  static final int KEPT = 2;
  private static final String PREFIX = "records.aside-";

  /** Moves a directory to the backups, and deletes the oldest backup. */
  Path move(Path records) throws IOException {
    Path place = next();
    Files.move(records, place);
    deleteOldest();
    return place;
  }

  /** Copies files to the backups, and deletes the oldest backup. */
  Path copy(List<Path> files) throws IOException {
    Path place = next();
    PrivateFiles.createDirectory(place);
    for (Path each : files) {
      Files.copy(each, place.resolve(each.getFileName()));
    }
    deleteOldest();
    return place;
  }

  private Path next() throws IOException {
    List<Integer> there = numbers();
    int last = there.isEmpty() ? 0 : there.get(there.size() - 1);
    return place(last + 1);
  }

  private Path place(int number) {
    return directory.resolve(PREFIX + number);
  }

  private void deleteOldest() throws IOException {
    List<Integer> there = numbers();
    for (int number : there.subList(0, Math.max(0, there.size() - KEPT))) {
      FileTrees.delete(place(number));
    }
  }

  /** Returns the numbers of the backups, ascending. */
  private List<Integer> numbers() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches(PREFIX + "\\d{1,9}"))
          .map(name -> Integer.parseInt(name.substring(PREFIX.length())))
          .sorted()
          .toList();
    }
  }
}
