package io.kringle.node.files;

import io.kringle.common.io.FileTrees;
import io.kringle.common.io.Logs;
import io.kringle.common.io.SyncedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Keeps a node's discarded data in backup directories, for an operator to examine. The directories
 * are {@code records.aside-1}, {@code records.aside-2} and so on. Only an operator deletes them:
 * the other replicas may be damaged too, so each may hold the only copy of a write.
 */
record RecordBackups(Path directory) {
  private static final String PREFIX = "records.aside-";
  private static final String REPLACEMENT = "records.new";

  private static final Logger LOG = Logs.get(RecordBackups.class);

  /** Creates a directory, and syncs its content. */
  interface Writer {
    void write(Path directory) throws IOException;
  }

  /** Replaces a directory atomically with a new one, and moves the old one to the backups. */
  void replace(Path records, Writer writer) throws IOException {
    Path partial = directory.resolve("records.partial");
    FileTrees.delete(partial);
    try {
      writer.write(partial);
      SyncedFiles.rename(partial, directory.resolve(REPLACEMENT));
    } finally {
      FileTrees.delete(partial);
    }
    finishReplacing(records);
  }

  /** Does nothing unless a replacement is complete, and a crash has kept it from its place. */
  void finishReplacing(Path records) throws IOException {
    Path replacement = directory.resolve(REPLACEMENT);
    if (Files.exists(replacement)) {
      if (Files.exists(records)) {
        Path place = move(records);
        LOG.warn("the damaged files are kept in {}", place);
      }
      SyncedFiles.rename(replacement, records);
    }
  }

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
