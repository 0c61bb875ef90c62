package io.kringle.storage.rocks;

import io.kringle.common.io.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Checks whether RocksDB can be expected to open a directory again after a failure. */
final class DiskProbe {
  /** The space for the manifest, the options and the first writes. */
  private static final long MARGIN_BYTES = 4 << 20;

  private static final int PROBE_BYTES = 64 << 10;

  private DiskProbe() {}

  /**
   * Writes and syncs a file, and so blocks. Opening copies the write-ahead logs into tables, so
   * they must fit too; their copy is smaller, and the reserve is meant to suffice for it.
   */
  static boolean isWritable(Path directory, long reserveBytes) {
    try {
      long logBytes = 0;
      for (Path log : LogScan.logs(directory)) {
        logBytes += Files.size(log);
      }
      if (directory.toFile().getUsableSpace() < MARGIN_BYTES + Math.min(logBytes, reserveBytes)) {
        return false;
      }
      Path probe = directory.resolve("probe");
      AtomicFile.write(probe, new byte[PROBE_BYTES]);
      Files.delete(probe);
      return true;
    } catch (IOException stillFailing) {
      return false;
    }
  }
}
