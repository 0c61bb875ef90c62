package io.kringle.blobs.runtime.disk;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.kringle.common.io.FileFailures;
import io.kringle.common.io.Logs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Holds the blobs of a node that has no data directory. A killed process cannot delete its
 * directory, so the next one that creates such a directory does.
 *
 * <p>A directory is abandoned if it has a lock file that no process has locked.
 */
final class TemporaryDirectory {
  private static final Logger LOG = Logs.get(TemporaryDirectory.class);
  private static final String PREFIX = "kringle-blobs-";
  private static final String LOCK = "lock";

  /** A deletion can take a millisecond per file, and a stop must not depend on their number. */
  static final int MAX_FILES_TO_AWAIT = 1_000;

  /**
   * Marks the directories of this process, which it must not probe: closing any channel of a file
   * releases the process's lock on it. The start time is included because containers reuse pids.
   */
  private static final String OWN_PREFIX =
      PREFIX
          + ProcessHandle.current().pid()
          + "-"
          + ProcessHandle.current().info().startInstant().map(Instant::toEpochMilli).orElse(0L)
          + "-";

  private final Path path;
  private final FileChannel lock;

  /** Creates a directory in {@code parent}, and deletes the abandoned ones there. Blocks. */
  TemporaryDirectory(Path parent) throws IOException {
    path = Files.createTempDirectory(parent, OWN_PREFIX);
    // The file gets its name only when it is locked, or another process could find it unlocked.
    Path unnamed = path.resolve(LOCK + BlobDirectory.TEMPORARY);
    lock = FileChannel.open(unnamed, CREATE_NEW, WRITE);
    try {
      if (lock.tryLock() != null) {
        Files.move(unnamed, path.resolve(LOCK));
      }
    } catch (IOException unsupported) {
      LOG.debug("cannot lock {}, so it will remain if this process is killed", path, unsupported);
    }
    try (DirectoryStream<Path> others = Files.newDirectoryStream(parent, PREFIX + "*")) {
      others.forEach(this::deleteIfAbandoned);
    } catch (IOException | DirectoryIteratorException e) {
      LOG.debug("cannot list {}", parent, e);
    }
  }

  Path path() {
    return path;
  }

  private void deleteIfAbandoned(Path other) {
    try {
      // Anybody can create a link or a directory with such a name.
      if (String.valueOf(other.getFileName()).startsWith(OWN_PREFIX)
          || !Files.isDirectory(other, NOFOLLOW_LINKS)
          || !Files.getOwner(other, NOFOLLOW_LINKS).equals(Files.getOwner(path))) {
        return;
      }
      try (FileChannel probe = FileChannel.open(other.resolve(LOCK), WRITE)) {
        if (probe.tryLock() != null) {
          LOG.info("deleting {}, which a killed node without a data directory has left", other);
          delete(other);
        }
      }
    } catch (IOException | DirectoryIteratorException | OverlappingFileLockException e) {
      LOG.debug("leaving {} alone", other, e);
    }
  }

  /** Deletes the lock file last, so that another process can finish an interrupted deletion. */
  private static void delete(Path directory) throws IOException {
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(directory, file -> !file.endsWith(LOCK))) {
      files.forEach(FileIo::delete);
    }
    FileIo.delete(directory.resolve(LOCK));
    FileIo.delete(directory);
  }

  /** Deletes the directory with its files. Blocks, unless it has many. */
  void close() {
    if (hasManyFiles()) {
      // Not a daemon, so that a program that ends by itself finishes the deletion.
      Thread cleaner = new Thread(this::deleteAndUnlock, "kringle-blob-cleaner");
      cleaner.setDaemon(false);
      cleaner.start();
    } else {
      deleteAndUnlock();
    }
  }

  private boolean hasManyFiles() {
    try (Stream<Path> files = Files.list(path)) {
      return files.skip(MAX_FILES_TO_AWAIT).findAny().isPresent();
    } catch (IOException | UncheckedIOException unreadable) {
      return false;
    }
  }

  private void deleteAndUnlock() {
    try (lock) {
      if (Files.exists(path)) {
        delete(path);
      }
    } catch (IOException | DirectoryIteratorException e) {
      LOG.warn("cannot delete {}: {}", path, FileFailures.explain(e));
    }
  }
}
