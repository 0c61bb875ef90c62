package io.kringle.storage.rocks;

import io.kringle.storage.DamagedStorageException;
import java.io.IOException;
import java.nio.file.Path;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Classifies RocksDB's errors, to tell corruption from other failures. */
final class RocksDamage {
  private RocksDamage() {}

  /** Whether a file is corrupt or missing, rather than locked or on a failing disk. */
  static boolean isDamage(RocksDBException e) {
    boolean isCorrupt = e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption;
    return isCorrupt || String.valueOf(e.getMessage()).contains("No such file or directory");
  }

  /** Creates an exception that names the corrupt file and offset, if they can be found. */
  static DamagedStorageException describe(Path directory, RocksDBException e) throws IOException {
    String position =
        LogScan.scanDirectory(directory).damage().map(found -> " (" + found + ")").orElse("");
    return new DamagedStorageException(
        "storage directory " + directory + " is damaged: " + e.getMessage() + position, e);
  }
}
