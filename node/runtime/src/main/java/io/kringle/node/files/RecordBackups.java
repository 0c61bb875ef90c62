package io.kringle.node.files;

import io.kringle.common.io.FileTrees;
import io.kringle.common.io.SyncedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps a node's discarded data in backup directories, for an operator to examine. The directories
 * are {@code records.aside-1}, {@code records.aside-2} and so on. Only an operator deletes them:
 * the other replicas may be damaged too, so each may hold the only copy of a write.
 */
record RecordBackups(Path directory) {
  private static final String PREFIX = "records.aside-";

  /** Moves a directory to the backups. */
  Path move(Path records) throws IOException {
    Path place = place(lastNumber() + 1);
    SyncedFiles.rename(records, place);
    return place;
  }

  /**
   * Copies files to the backups. A start that fails is repeated, which must not fill the disk, so
   * this makes no second copy of the same files, and leaves no partial one.
   */
  Path copy(List<Path> files) throws IOException {
    int last = lastNumber();
    if (holdsAll(place(last), files)) {
      return place(last);
    }
    Path partial = directory.resolve(PREFIX + "partial");
    FileTrees.delete(partial);
    try {
      PrivateFiles.createDirectory(partial);
      for (Path each : files) {
        SyncedFiles.copy(each, partial.resolve(each.getFileName()));
      }
      return move(partial);
    } finally {
      FileTrees.delete(partial);
    }
  }

  private static boolean holdsAll(Path backup, List<Path> files) throws IOException {
    for (Path each : files) {
      Path copy = backup.resolve(each.getFileName());
      if (!Files.exists(copy) || Files.mismatch(each, copy) >= 0) {
        return false;
      }
    }
    return true;
  }

  private Path place(int number) {
    return directory.resolve(PREFIX + number);
  }

  /** Returns the number of the latest backup, or 0. */
  private int lastNumber() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches(PREFIX + "\\d{1,9}"))
          .mapToInt(name -> Integer.parseInt(name.substring(PREFIX.length())))
          .max()
          .orElse(0);
    }
  }
}
