package io.kringle.blobs.runtime.disk;

import io.kringle.common.io.SyncedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The directory that holds a node's blobs. It is created on first use.
 *
 * <p>A blob has the files {@code ID.data}, {@code ID.state} and {@code ID.manifest}. {@link
 * BlobScan} finds them after a restart.
 */
final class BlobDirectory {
  static final String DATA = ".data";
  static final String STATE = ".state";
  static final String MANIFEST = ".manifest";
  static final String TEMPORARY = ".tmp";

  /** Such a file contains the path of a temporary file outside this directory. */
  static final String POINTER = ".pointer";

  private final Optional<Path> configured;
  private @Nullable Path path;
  private @Nullable TemporaryDirectory temporary;
  private boolean closed;

  BlobDirectory(Optional<Path> configured) {
    this.configured = configured;
    this.path = configured.filter(Files::isDirectory).orElse(null);
  }

  synchronized Path path() {
    if (closed) {
      throw FileIo.closed();
    }
    if (path == null) {
      try {
        if (configured.isPresent()) {
          SyncedFiles.createDirectories(
              configured.get(), FileIo.permissions(configured.get(), "rwx------"));
          path = configured.get();
        } else {
          temporary = new TemporaryDirectory(Path.of(System.getProperty("java.io.tmpdir")));
          path = temporary.path();
        }
      } catch (IOException e) {
        throw FileIo.failure("cannot create", configured.orElse(Path.of("kringle-blobs")), e);
      }
    }
    return path;
  }

  /** Returns an unused name. The next {@link BlobScan} deletes the file if it still exists. */
  Path newFile(String suffix) {
    return path().resolve(UUID.randomUUID() + suffix);
  }

  /** Syncs a file of this directory, unless the directory ends with the process anyway. */
  void sync(Path file) {
    if (configured.isPresent()) {
      FileIo.sync(file);
    }
  }

  /** Renames a file atomically. The new name is durable once the directory is synced. */
  void rename(Path from, Path to) {
    try {
      Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw FileIo.failure("cannot write", to, e);
    }
  }

  static String stem(Path file) {
    return String.valueOf(file.getFileName()).replaceFirst("\\..*", "");
  }

  synchronized List<Path> files() {
    if (path == null) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(path)) {
      return files.filter(Files::isRegularFile).toList();
    } catch (NoSuchFileException gone) {
      return List.of();
    } catch (IOException e) {
      throw FileIo.failure("cannot list", path, e);
    }
  }

  /** Deletes the directory if it is temporary. */
  synchronized void close() {
    closed = true;
    if (temporary != null) {
      temporary.close();
    }
  }
}
