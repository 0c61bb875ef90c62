package io.kringle.storage;

import java.io.IOException;
import java.nio.file.Path;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** What it means that RocksDB does not open a directory. */
final class RocksDamage {
  private RocksDamage() {}

  /** Whether a file is damaged or missing, rather than in use, or on a disk that fails. */
  static boolean isDamage(RocksDBException e) {
    boolean isCorrupt = e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption;
    return isCorrupt || String.valueOf(e.getMessage()).contains("No such file or directory");
  }

  /** Names the file and the place in it, as far as they can be found. */
  static DamagedStorageException describe(Path directory, RocksDBException e) throws IOException {
    LogScan.Finding logs = LogScan.scanDirectory(directory);
    String position = logs.damage().map(found -> " (" + found + ")").orElse("");
    return new DamagedStorageException(
        "storage directory " + directory + " is damaged: " + e.getMessage() + position,
        e,
        logs.isTorn());
  }
}
