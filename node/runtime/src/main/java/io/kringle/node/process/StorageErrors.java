package io.kringle.node.process;

import io.kringle.common.io.FileFailures;
import io.kringle.storage.DamagedStorageException;
import io.kringle.storage.StorageFailedException;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the storage error among the causes of an exception. */
final class StorageErrors {
  private StorageErrors() {}

  /** Describes the damage, if damaged records caused the failure. */
  static Optional<String> damage(Throwable thrown) {
    return messages(thrown, DamagedStorageException.class).findFirst();
  }

  /** Describes the error, if the failure is one of the disk that may pass. */
  static Optional<String> passing(Throwable thrown) {
    return messages(thrown, StorageFailedException.class).findFirst().or(() -> fullDisk(thrown));
  }

  /** Describes the error, if a full disk caused the failure. */
  static Optional<String> fullDisk(Throwable thrown) {
    return messages(thrown, IOException.class).filter(FileFailures::reportsFullDisk).findFirst();
  }

  private static Stream<String> messages(Throwable thrown, Class<? extends IOException> type) {
    return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
        .filter(type::isInstance)
        .map(cause -> String.valueOf(cause.getMessage()));
  }
}
