package io.kringle.storage.rocks;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.storage.DamagedStorageException;
import io.kringle.storage.StorageFailedException;
import io.kringle.storage.table.Done;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import org.rocksdb.RocksDBException;

/** Remembers the first failure of a database, which ends all writing. Thread-safe. */
final class RocksFault {
  private final Path directory;
  private volatile Optional<String> message = Optional.empty();

  /** A call that changes the database. */
  interface Write {
    void run() throws RocksDBException, IOException;
  }

  RocksFault(Path directory) {
    this.directory = directory;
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
    } catch (RocksDBException | IOException e) {
      remember(e);
    }
    return result();
  }

  /** Remembers a failed read, and returns the exception for the reader. */
  UncheckedIOException unreadable(RocksDBException e) {
    remember(e);
    String what = "storage directory " + directory + " cannot be read: " + e.getMessage();
    return new UncheckedIOException(
        RocksTables.isDamage(e)
            ? new DamagedStorageException(what, e)
            : new StorageFailedException(what, e));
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
