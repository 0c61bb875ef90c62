package io.kringle.storage.rocks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.storage.DamagedStorageException;
import io.kringle.storage.StorageFailedException;
import io.kringle.storage.table.Done;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Remembers the first failure of a database, which ends all writing. Corruption is also noted in a
 * file, because RocksDB finds it only when a read or a compaction reaches it. Thread-safe.
 */
final class RocksFault {
  private static final String CORRUPT = "corrupt.txt";

  private final Path directory;
  private volatile Optional<String> message = Optional.empty();

  /** A call that changes the database. */
  interface Write {
    void run() throws RocksDBException, IOException;
  }

  RocksFault(Path directory) {
    this.directory = directory;
  }

  static boolean isCorrupt(Path directory) {
    return Files.exists(directory.resolve(CORRUPT));
  }

  /** Throws if an earlier instance has met corruption. */
  static void checkNotCorrupt(Path directory) throws IOException {
    if (isCorrupt(directory)) {
      String error = new String(Files.readAllBytes(directory.resolve(CORRUPT)), UTF_8);
      throw new DamagedStorageException("storage directory " + directory + " is damaged: " + error);
    }
  }

  Optional<String> message() {
    return message;
  }

  boolean isPresent() {
    return message.isPresent();
  }

  /** Returns the failure, or success if there was none. */
  Result<Void> result() {
    return message
        .<Result<Void>>map(first -> Result.failed(Failure.Kind.UNAVAILABLE, first))
        .orElse(Done.RESULT);
  }

  Result<Void> unlessFaulty(Write write) {
    try {
      if (message.isEmpty()) {
        write.run();
      }
    } catch (RocksDBException e) {
      remember(e);
      if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption) {
        noteCorruption(e);
      }
    } catch (IOException e) {
      remember(e);
    }
    return result();
  }

  /** Remembers a failed read, and returns the exception for the reader. */
  UncheckedIOException unreadable(RocksDBException e) {
    remember(e);
    String what = "storage directory " + directory + " cannot be read: " + e.getMessage();
    if (!RocksTables.isDamage(e)) {
      return new UncheckedIOException(new StorageFailedException(what, e));
    }
    noteCorruption(e);
    return new UncheckedIOException(new DamagedStorageException(what, e));
  }

  private synchronized void noteCorruption(RocksDBException e) {
    try {
      Files.writeString(directory.resolve(CORRUPT), String.valueOf(e.getMessage()));
    } catch (IOException unwritable) {
      // The next instance meets the corruption again.
      e.addSuppressed(unwritable);
    }
  }

  /** Whether RocksDB has refused a call because an earlier write failed. */
  static boolean isConsequence(String error) {
    return error.contains("previous error");
  }

  /** Records the first failure only, unless a sync has overtaken the write that knows the cause. */
  private synchronized void remember(Exception e) {
    if (message.filter(first -> !isConsequence(first)).isEmpty()) {
      message = Optional.of("storage: " + directory + ": " + e.getMessage());
    }
  }
}
